package io.pharos.app.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.server.RemotingSetup;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestCertificate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The name server's certificate names localhost, and not 127.0.0.1. */
@Tag(Tags.INTEGRATION)
class HostNameVerificationTest {
    @Test
    void commandsClientsAndBrokersVerifyHostNamesOnRequest(@TempDir Path directory) throws Exception {
        TestCertificate own = TestCertificate.create(directory, "localhost");
        try (OperatedCluster cluster = new OperatedCluster(directory, 1);
                NameServer server = TestCluster.loneNameServer(directory.resolve("tls"))
                        .start("tls.server.certPath=" + own.certificate(), "tls.server.keyPath=" + own.key())) {
            String byAddress = server.address();
            String byName = byAddress.replace("127.0.0.1", "localhost");
            String command = "kv list any --tls-ca " + own.certificate();
            cluster.ok("kv put any key value -n " + byAddress);
            cluster.ok(command + " -n " + byAddress);
            cluster.ok(command + " --tls-verify-host -n " + byName);
            assertThat(cluster.fails(command + " --tls-verify-host -n " + byAddress))
                    .contains("subject alternative names");
            assertThat(cluster.expect(2, "cluster --tls-insecure --tls-verify-host")
                            .err())
                    .contains("exclude each other");

            Map<String, String> flags = Map.of(
                    "tls.enable",
                    "true",
                    "tls.client.authServer",
                    "true",
                    "tls.client.verifyHostName",
                    "true",
                    "tls.client.trustCertPath",
                    own.certificate().toString());
            assertThat(RemotingSetup.ofClient(
                                    NameServerConfig.reader().flags(flags).build())
                            .tls())
                    .isEqualTo(TlsClientConfig.trusting(own.certificate()).verifyingHostName());
            assertThatThrownBy(() -> TlsClientConfig.trustingAnybody().verifyingHostName())
                    .hasMessageContaining("verified certificates");

            TlsClientConfig tls = TlsClientConfig.trusting(own.certificate()).verifyingHostName();
            try (PharosClient client = PharosClient.builder(byName).tls(tls).connect()) {
                await().untilAsserted(() ->
                        assertThatThrownBy(() -> client.queues("None")).isInstanceOf(TopicNotFoundException.class));
            }
            assertThatThrownBy(() -> {
                        try (PharosClient client = PharosClient.builder(byAddress)
                                .requestTimeout(Duration.ofMillis(300))
                                .tls(tls)
                                .connect()) {
                            client.queues("None");
                        }
                    })
                    .isInstanceOf(UnavailableException.class);
        }
    }
}
