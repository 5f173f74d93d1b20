package io.pharos.admin.internal.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpChecksTest {
    private static Map<String, String> config(int port, String tlsMode, String bindAddress) {
        return Map.of(
                "httpServerPort",
                Integer.toString(port),
                "authenticationEnabled",
                "true",
                "tls.server.mode",
                tlsMode,
                "tls.server.certPath",
                "/etc/pharos/server.pem",
                "bindAddress",
                bindAddress);
    }

    @Test
    void replicaWithoutThePortIsReportedUnlessItsReleaseHasNone() {
        Map<String, String> serving = config(8082, "permissive", "0.0.0.0");
        Map<String, String> closed = config(-1, "disabled", "0.0.0.0");

        assertThat(HttpChecks.examine("a", Map.of("one", serving, "two", closed)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.remedy()).startsWith("set httpServerPort on two"));
        assertThat(HttpChecks.examine("a", Map.of("one", serving, "two", serving, "old", Map.of())))
                .isEmpty();
        assertThat(HttpChecks.examine("a", Map.of("one", closed, "two", closed)))
                .isEmpty();
    }

    @Test
    void usersWithoutTlsAreReportedBeyondLoopback() {
        assertThat(HttpChecks.examine("a", Map.of("one", config(8082, "disabled", "0.0.0.0"))))
                .extracting(Finding::check)
                .containsExactly(Finding.Check.ACCESS);
        assertThat(HttpChecks.examine("a", Map.of("one", config(8082, "disabled", "127.0.0.1"))))
                .isEmpty();
    }

    @Test
    void usersWithoutACertificateAreReportedBeyondLoopback() {
        Map<String, String> config = new HashMap<>(config(8082, "permissive", "0.0.0.0"));
        assertThat(HttpChecks.examine("a", Map.of("one", config))).isEmpty();

        config.remove("tls.server.certPath");
        assertThat(HttpChecks.examine("a", Map.of("one", config)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.remedy()).startsWith("set tls.server.certPath"));

        config.put("bindAddress", "127.0.0.1");
        assertThat(HttpChecks.examine("a", Map.of("one", config))).isEmpty();
    }
}
