package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Groups;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class DeadLetterResendTest {
    private static final List<String> BODIES = List.of("0", "1", "2", "3", "4", "5", "6");
    private static OperatedCluster cluster;
    private static BrokerClient broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("a");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void runningOrderedListenerReceivesEachResentMessageOnce() {
        cluster.ok("topic create orders -q 1");
        BODIES.forEach(body -> Messages.send(broker, "orders", body));
        AtomicBoolean repaired = new AtomicBoolean();
        List<String> seen = new CopyOnWriteArrayList<>();
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            client.consumer("billing").subscribe("orders").maxRetries(0).listenInOrder(message -> {
                if (!repaired.get()) {
                    throw new IOException("not yet");
                }
                seen.add(message.text());
            });
            await().until(() -> cluster.ok("dlq list").contains("billing a 7 7"));
            repaired.set(true);

            assertThat(cluster.ok("dlq resend billing -y")).contains("7 resent");

            await().untilAsserted(() -> assertThat(seen).isEqualTo(BODIES));
            assertThat(cluster.ok("dlq list")).contains("billing a 0 7");
        }
    }

    @Test
    void copyThatBecomesADeadLetterReplacesItsOriginal() {
        cluster.ok("topic create jobs -q 1");
        broker.putGroup(Groups.withoutRetryQueue("workers"));
        BODIES.forEach(body -> Messages.sendBack(broker, "workers", Messages.send(broker, "jobs", body), -1));

        assertThat(cluster.fails("dlq resend workers -y")).contains("give the group a retry queue");

        broker.putGroup(GroupConfig.of("workers"));
        assertThat(cluster.ok("dlq resend workers -y")).contains("7 resent");
    }
}
