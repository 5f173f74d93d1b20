package io.pharos.interop.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alert rules and the dashboard, without a running server. */
@Tag(Tags.INTEGRATION)
class AlertRulesTest {
    private static final Path CASES = Path.of("src/test/resources/monitoring/alerts-test.yml");

    @Test
    void rulesPassTheirUnitTests() {
        Prerequisites.requirePrograms("the alert rules", "promtool");

        assertThat(Programs.run("promtool", "test", "rules", CASES.toString()).succeed())
                .contains("SUCCESS");
    }

    @Test
    void everyAlertHasATestAndARemedy() throws IOException {
        String cases = Files.readString(CASES);
        List<String> manual = Files.readAllLines(Path.of("../../docs/operations/monitoring.md"));

        assertThat(Monitoring.rules())
                .filteredOn(rule -> rule.at("alert").exists())
                .isNotEmpty()
                .allSatisfy(rule -> {
                    String name = rule.text("alert");
                    assertThat(cases).contains("alertname: " + name + "\n");
                    assertThat(manual).contains("### " + name);
                    assertThat(rule.text("annotations.runbook"))
                            .isEqualTo("docs/operations/monitoring.md#" + name.toLowerCase(Locale.ROOT));
                });
    }

    /** Pods of two releases can have the same names. */
    @Test
    void dashboardShowsOneRelease() throws IOException {
        assertThat(Monitoring.dashboardQueries())
                .isNotEmpty()
                .allSatisfy(query -> assertThat(query)
                        .contains("namespace=\"$namespace\", release=\"$release\"")
                        .doesNotContain("{job=~\"$job\"}", "on (job, instance)"));
    }

    /** The servers' own tests compare that page with what they export. */
    @Test
    void everyMetricIsDocumented() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/metrics.md"));

        assertThat(Monitoring.metrics())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(page).as(name).containsPattern("`" + name + "[`{]"));
    }
}
