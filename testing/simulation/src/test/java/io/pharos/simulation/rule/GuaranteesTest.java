package io.pharos.simulation.rule;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page of guarantees is the specification of the rules and their excuses. */
class GuaranteesTest {
    private static final Path HOME = Path.of("../..");

    /** An excuse cannot exist without a constant of {@link Row}, so this also finds one whose row is gone. */
    @Test
    void everyRowOfThePageHasAConstant() throws IOException {
        List<String> names = Files.readAllLines(HOME.resolve("docs/guarantees.md")).stream()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| Name |"))
                .map(line -> line.split("\\|", -1)[1].strip())
                .toList();

        assertThat(names)
                .containsExactlyElementsOf(
                        Stream.of(Row.values()).map(row -> "`" + row + "`").toList());
    }

    @Test
    void everyRowHasARuleOrATest() {
        assertThat(Row.values())
                .filteredOn(row -> Stream.of(Finding.Kind.values()).noneMatch(kind -> kind.checks(row)))
                .allSatisfy(row ->
                        assertThat(row.tests()).as("the tests of %s", row).isNotEmpty());
    }

    @Test
    void namedTestsRunOnEveryChange() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(HOME, 2)) {
            for (Path tests : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::exists)
                    .toList()) {
                try (Stream<Path> files = Files.walk(tests)) {
                    files.forEach(sources::add);
                }
            }
        }

        assertThat(Stream.of(Row.values()).flatMap(row -> row.tests().stream()))
                .allSatisfy(name -> assertThat(sources.stream().filter(file -> file.endsWith(name + ".java")))
                        .as(name)
                        .anySatisfy(file -> assertThat(Files.readAllLines(file)).doesNotContain("@Tag(Tags.SOAK)")));
    }
}
