package io.pharos.bench.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageTablesTest {
    @Test
    void pageShowsTheStoredResults() throws IOException {
        PageTables tables = new PageTables(Path.of(".."));
        if (Boolean.getBoolean("tables.write")) {
            Files.writeString(tables.page(), tables.render());
        }
        assertThat(Files.readAllLines(tables.page()))
                .as("regenerate the page with ./verify --test PageTablesTest -Dtables.write=true")
                .containsExactlyElementsOf(tables.render().lines().toList());
    }

    @Test
    void chartShowsTheStoredLatencies() throws IOException {
        PercentileChart chart = new PercentileChart(Path.of(".."));
        if (Boolean.getBoolean("tables.write")) {
            Files.writeString(chart.file(), chart.render());
        }
        assertThat(Files.readAllLines(chart.file()))
                .as("regenerate the chart with ./verify --test PageTablesTest -Dtables.write=true")
                .containsExactlyElementsOf(chart.render().lines().toList());
    }

    @Test
    void newRoundsReplaceOnlyTheSummaryOfTheirSubject(@TempDir Path root) throws IOException {
        Path file = Files.createDirectories(root.resolve("bench/results")).resolve("b.tsv");
        Files.write(
                file,
                List.of(
                        Figure.HEADER,
                        "w\tA\trate\tsummary\t3000 2000 4000",
                        "w\tB\trate\tsummary\t1000",
                        "w\tA / B\trate\tsummary\t3.1"));
        Files.writeString(
                root.resolve("bench/tables.txt"),
                "| T |\n| {b; w; A; rate; 2 digits per 1000} | {b; w; A / B; rate; 1 places} |\n");
        Files.writeString(
                Files.createDirectory(root.resolve("docs")).resolve("benchmarks.md"), "Text\n| T |\n| old |\nEnd\n");
        PageTables tables = new PageTables(root);
        assertThat(tables.render()).isEqualTo("Text\n| T |\n| 3.0 (2.0 to 4.0) | 3.1 |\nEnd\n");

        Results fresh = new Results();
        List.of(12_400.0, 0.5, 9_000.0).forEach(value -> fresh.add("w", "A", "rate", value));
        fresh.mergeInto(file);

        assertThat(Files.readAllLines(file))
                .contains("w\tA\trate\trounds\t12400 0.5 9000", "w\tB\trate\tsummary\t1000");
        assertThat(tables.render()).contains("| 9.0 (0.00050 to 12) | 9.0 |");

        Files.delete(file);
        assertThatThrownBy(tables::render).hasMessageContaining("no figure for {b; w; A; rate");
    }
}
