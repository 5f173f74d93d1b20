package io.pharos.suite.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SummaryTest {
    private final Summary summary = new Summary();

    @TempDir
    private Path reports;

    @Test
    void countsEveryOutcomeAndListsTheSlowestClassesFirst() throws IOException {
        report("A", "1.0", "<testcase name='ok'/><testcase name='absent'><skipped/></testcase>");
        report("C", "9.0", "<testcase name='wrong'><failure/></testcase>");
        report("B", "5.0", "<testcase name='threw'><error/></testcase><testcase name='ok'/>");
        Files.writeString(reports.resolve("A-output.txt"), "noise\nNOT TESTED: S3\nNOT TESTED: S3\n");

        summary.read(reports);

        assertThat(summary.lines())
                .containsExactly(
                        "NOT TESTED: S3",
                        "Slowest classes:",
                        "     9 s  C",
                        "     5 s  B",
                        "     1 s  A",
                        "FAILED: B#threw",
                        "FAILED: C#wrong",
                        "Tests: 2 passed, 2 failed, 1 skipped");
        assertThat(summary.isSuccess()).isFalse();
    }

    @Test
    void aRunWithoutTestsIsNoSuccess() throws IOException {
        summary.read(reports.resolve("missing"));
        assertThat(summary.isSuccess()).isFalse();

        report("A", "1.0", "<testcase name='ok'/>");
        summary.read(reports);
        assertThat(summary.isSuccess()).isTrue();
    }

    @Test
    void aTruncatedReportIsAFailure() throws IOException {
        report("A", "1.0", "<testcase name='ok'/>");
        report("B", "1.0", "<testcase");

        summary.read(reports);

        assertThat(summary.isSuccess()).isFalse();
    }

    private void report(String name, String seconds, String tests) throws IOException {
        Files.writeString(
                reports.resolve("TEST-" + name + ".xml"),
                "<testsuite name='%s' time='%s'>%s</testsuite>".formatted(name, seconds, tests));
    }
}
