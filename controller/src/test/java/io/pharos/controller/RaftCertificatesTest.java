package io.pharos.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.server.config.KeyCatalog;
import io.pharos.server.config.SettingsReader;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.TestCertificate;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftCertificatesTest {
    private static Instant expiry(RaftCertificates certificates) {
        return certificates
                .current()
                .keys()
                .getCertificateChain("own")[0]
                .getNotAfter()
                .toInstant();
    }

    @Test
    void onlyAValidCertificateReplacesTheCurrentOne(@TempDir Path directory) throws Exception {
        ManualClock clock = new ManualClock();
        Instant now = Instant.ofEpochMilli(clock.wallMillis());
        Instant end = now.plus(Duration.ofDays(30));
        TestCertificate own = TestCertificate.create(directory, "controller", end);
        SettingsReader reader = new SettingsReader(KeyCatalog.of("controller", Object.class, ControllerKeys.ALL));
        reader.flags(Map.of(
                "tls.server.certPath", own.certificate().toString(),
                "tls.server.keyPath", own.key().toString(),
                "tls.server.trustCertPath", own.certificate().toString(),
                "controllerDLegerPeers", "n0-127.0.0.1:9878",
                "controllerDLegerSelfId", "n0"));
        RaftCertificates certificates = new RaftCertificates(reader.build(ControllerKeys::problems), clock);

        TestCertificate.create(directory, "controller", now.minusSeconds(1));
        assertThat(expiry(certificates)).isEqualTo(end);

        TestCertificate.create(directory, "controller", now.plusSeconds(60), end.plusSeconds(1));
        assertThat(expiry(certificates)).isEqualTo(end);

        clock.advance(Duration.ofSeconds(60));
        assertThat(expiry(certificates)).isEqualTo(end.plusSeconds(1));
    }
}
