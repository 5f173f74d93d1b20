package io.pharos.app.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code doctor} says why running consumers make no progress. The cases share one wait for the broker's timeout. */
@Tag(Tags.INTEGRATION)
@SuppressWarnings("try") // A consumer only has to run during its block.
class StalledConsumersTest {
    @Test
    void doctorNamesEachCauseAndItsRemedyWorks(@TempDir Path directory) throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a", "stuckQueueSeconds=30", "channelExpiredTimeout=600000");
            cluster.ok("topic create orders -q 1");
            List.of("first", "poison", "last").forEach(body -> Messages.send(broker, "orders", body));
            cluster.ok("group create job");
            cluster.ok("topic create reports -q 1");
            cluster.ok("group create tenants --attribute key.max.inflight=2 --attribute key.property=tenant");
            List.of("1", "2", "3", "4", "5").forEach(body -> Messages.send(broker, "reports", body, "tenant=t"));
            cluster.join(broker, "job", "job-1", "BROADCASTING", Subscription.toTags("orders", "*", 1));
            try (PharosClient client = PharosClient.builder(cluster.addresses())
                            .requestTimeout(Duration.ofMinutes(1))
                            .connect();
                    PushConsumer healthy =
                            client.consumer("healthy").subscribe("orders").listenInOrder(message -> {});
                    PushConsumer retrying = client.consumer("tenants")
                            .subscribe("reports")
                            .usePop(Duration.ofMinutes(1))
                            .listen(message -> {
                                throw new IOException("cannot process it");
                            });
                    PushConsumer blocked = blockedConsumer(client, seen)) {
                String doctor = await().atMost(Duration.ofMinutes(2))
                        .pollInterval(Duration.ofSeconds(2))
                        .until(
                                () -> insistAndDiagnose(cluster, broker),
                                text -> text.contains("redirect")
                                        && text.contains("blocked")
                                        && text.contains("held up"));

                assertThat(doctor)
                        .contains("no_progress", "queue[0] of topic[orders] was blocked", "offset[1]")
                        .contains("failed with [java.io.IOException: cannot process it]", "that wait for it: 1")
                        .contains("keeps asking for offset[400]", "does not follow the redirect")
                        .contains("3 messages wait for a key that has reached key.max.inflight=2")
                        .doesNotContain("healthy", "listeners return", "was not pulled");
                assertThat(cluster.ok("group describe ledger")).contains("by the message at offset[1]");

                Matcher remedy = Pattern.compile("'pharos (group skip [^']+)'").matcher(doctor);
                assertThat(remedy.find()).isTrue();
                cluster.ok(remedy.group(1) + " -y");

                await().untilAsserted(() -> assertThat(seen).containsExactly("first", "last"));
                await().untilAsserted(
                                () -> assertThat(cluster.run("doctor").out()).doesNotContain("ledger"));
            }
        }
    }

    private static PushConsumer blockedConsumer(PharosClient client, List<String> seen) {
        return client.consumer("ledger")
                .subscribe("orders")
                .maxRetries(1_000_000)
                .recordFailureCause()
                .listenInOrder(message -> {
                    if (message.text().equals("poison")) {
                        throw new IOException("cannot process it");
                    }
                    seen.add(message.text());
                });
    }

    private static String insistAndDiagnose(OperatedCluster cluster, BrokerClient broker) {
        broker.call(
                new PullMessage(
                        false,
                        "job",
                        "orders",
                        0,
                        400,
                        32,
                        PullMessage.SUBSCRIPTION,
                        0,
                        0,
                        "*",
                        0,
                        Subscription.TAG,
                        null),
                ResponseCode.PULL_OFFSET_MOVED,
                ResponseCode.PULL_RETRY_IMMEDIATELY);
        return cluster.run("doctor").out();
    }
}
