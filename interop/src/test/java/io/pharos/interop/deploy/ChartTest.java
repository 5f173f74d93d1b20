package io.pharos.interop.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Helm renders without an API server. */
class ChartTest {
    private Helm helm;

    @BeforeEach
    void findHelm(@TempDir Path home) {
        Programs.require("the Helm chart", "helm");
        helm = new Helm(home);
    }

    @Test
    void passesLint() {
        assertThat(helm.run("lint", "--strict", Helm.CHART, Helm.IMAGE, Helm.SECURED)
                        .succeed())
                .contains("0 chart(s) failed");
    }

    @Test
    void addingAGroupRestartsNoServer() {
        List<Node> before = Helm.all(helm.render(), "StatefulSet");

        assertThat(Helm.all(helm.render("--set=groups={broker-a,broker-b}"), "StatefulSet"))
                .hasSize(3)
                .containsAll(before);
    }

    @Test
    void brokerSettingRestartsOnlyBrokers() {
        List<Node> before = helm.render();
        List<Node> after = helm.render("--set-json=broker.config={\"maxMessageSize\":8000000}");

        assertThat(after)
                .contains(Helm.find(before, "StatefulSet", "pharos-nameserver"))
                .doesNotContain(Helm.find(before, "StatefulSet", "pharos-broker-a"));
        assertThat(Helm.find(after, "ConfigMap", "pharos-conf").map("data").get("broker.conf"))
                .contains("\nmaxMessageSize=8000000");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=2                                           | replicas
            broker.memroy=1Gi                                    | memroy
            image.repository=                                    | image.repository is required
            replicas=1,groups={a,b}                              | list one group
            groups={nameserver}                                  | give the group another one
            groups={a-name-that-is-too-long-for-the-labels-of-a-pod} | more than 52 characters
            """)
    void invalidValuesAreRefused(String values, String error) {
        assertThat(helm.release("template", "--set=" + values).fail()).contains(error);
    }
}
