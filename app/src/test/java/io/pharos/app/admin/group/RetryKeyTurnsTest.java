package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.message.Resender;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageId;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a group with order per key, every message that returns through a retry topic takes its key's turn. */
@Tag(Tags.INTEGRATION)
class RetryKeyTurnsTest {
    private static final String KEY = PopMode.ORDERING_KEY + "=order-7";
    private static final String RETRIES = "%RETRY%billing+orders";

    private static List<PoppedMessage> receive(PopConsumer consumer) {
        return consumer.receive(32, Duration.ofMinutes(10), Duration.ofMillis(200));
    }

    private static PoppedMessage receiveOne(PopConsumer consumer) {
        List<PoppedMessage> received = await().until(() -> receive(consumer), messages -> !messages.isEmpty());
        assertThat(received).hasSize(1);
        return received.get(0);
    }

    @Test
    void retriesResentLettersAndHandedOverMessagesWaitForEachOther(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a");
            cluster.ok("topic create orders -q 1");
            cluster.ok("group create billing --attribute key.max.inflight=1");
            MessageId dead = Messages.send(broker, "orders", "resent", KEY);
            MessageId failed = Messages.send(broker, "orders", "retried", KEY);
            Messages.send(broker, "orders", "handed over", KEY);
            Messages.send(broker, "orders", "running", KEY);
            broker.commit("billing", "orders", 0, 3);
            try (PharosClient client = PharosClient.connect(cluster.addresses());
                    PopConsumer consumer =
                            client.consumer("billing").subscribe("orders").startPopping()) {
                PoppedMessage held = receiveOne(consumer);
                Messages.sendBack(broker, "billing", dead, -1);
                cluster.ok("dlq resend billing -y");
                Messages.sendBack(broker, "billing", failed, 1);
                long dueMillis = broker.runtime().nowMillis() + 1_000;
                Resender.sendRetry(
                                broker,
                                "billing",
                                "orders",
                                Messages.read(broker, "orders", 0).get(2),
                                1,
                                dueMillis)
                        .verify();
                await().until(() -> {
                    assertThat(receive(consumer)).isEmpty();
                    return broker.topics().containsKey(RETRIES)
                            && Messages.read(broker, RETRIES, 0).size() == 3;
                });

                List<String> turns = new ArrayList<>();
                while (turns.size() < 3) {
                    assertThat(receive(consumer)).isEmpty();
                    consumer.ack(held);
                    held = receiveOne(consumer);
                    turns.add(held.message().text());
                }

                assertThat(turns).containsExactlyInAnyOrder("resent", "retried", "handed over");
            }
        }
    }
}
