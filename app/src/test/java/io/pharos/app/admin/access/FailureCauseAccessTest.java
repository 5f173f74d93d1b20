package io.pharos.app.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cause of a failure may quote its message, so it needs the right to read that message. */
@Tag(Tags.INTEGRATION)
class FailureCauseAccessTest {
    private static final String CAUSE = "card 4711 is declined";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private static String secretOf(String user) {
        return user + "-has-a-long-secret";
    }

    private Path privateFile(String name, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), text), PosixFilePermissions.fromString("rw-------"));
    }

    private String as(String user) throws IOException {
        String json = "{\"credentials\": [{\"accessKey\": \"%s\", \"secretKey\": \"%s\"}]}";
        return " --credentials " + privateFile(user + ".json", json.formatted(user, secretOf(user)));
    }

    /** The request with which {@code doctor} adds a cause to a finding. */
    private static List<GetFailures.Failure> failuresFor(String user, OperatedCluster cluster, BrokerClient broker) {
        AdminConfig config =
                new AdminConfig(List.of(cluster.addresses()), TIMEOUT, null, new Credential(user, secretOf(user)));
        try (AdminClient admin = new AdminClient(config, Clock.system())) {
            return GetFailures.decodeFailures(admin.call(broker.ref().address(), new GetFailures("billing", "orders"))
                    .body());
        }
    }

    @Test
    void onlyAUserWhoMayReadTheTopicGetsTheCause() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker(
                    "a",
                    "authenticationEnabled=true",
                    "authorizationEnabled=true",
                    "initAuthenticationUser={\"username\":\"admin\",\"password\":\"" + secretOf("admin") + "\"}",
                    "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}");
            cluster.ok("topic create orders -q 1" + as("admin"));
            cluster.ok("group create billing --backoff 1h" + as("admin"));
            for (String user : List.of("reader", "outsider")) {
                cluster.ok("user create " + user + " --secret-file " + privateFile(user, secretOf(user)) + as("admin"));
                cluster.ok("acl grant " + user + " Get,List *" + as("admin"));
            }
            cluster.ok("acl deny outsider Get,Sub Topic:orders" + as("admin"));

            try (PharosClient client = PharosClient.builder(cluster.addresses())
                    .credentials("admin", secretOf("admin"))
                    .requestTimeout(TIMEOUT)
                    .connect()) {
                String id = client.producer()
                        .sendTimeout(TIMEOUT)
                        .start()
                        .send(Message.of("orders", "lamp"))
                        .messageId();
                client.consumer("billing")
                        .subscribe("orders")
                        .recordFailureCause()
                        .listen(message -> {
                            throw new IOException(CAUSE);
                        });
                await().until(() -> !failuresFor("reader", cluster, broker).isEmpty());

                String trace = "message trace orders --id " + id;
                for (String command : List.of("group describe billing", "group describe billing -o json", trace)) {
                    assertThat(cluster.ok(command + as("reader"))).contains(CAUSE);
                    assertThat(cluster.run(command + as("outsider")).all()).doesNotContain(CAUSE);
                }
                assertThat(cluster.ok("group describe billing" + as("outsider")))
                        .contains("backoff: 1h");
                assertThat(cluster.fails(trace + as("outsider"))).contains("Topic:orders");
                assertThat(failuresFor("reader", cluster, broker).get(0).cause())
                        .contains(CAUSE);
                assertThatThrownBy(() -> failuresFor("outsider", cluster, broker))
                        .isInstanceOfSatisfying(
                                AdminException.class,
                                refused -> assertThat(refused.isMissingRight()).isTrue());
            }
        }
    }
}
