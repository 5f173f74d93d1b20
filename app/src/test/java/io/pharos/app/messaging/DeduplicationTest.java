package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deduplication through the command line and the Java client, and through kills of a broker with the default heap. */
@Tag(Tags.SCALED)
@Tag(Tags.INTEGRATION)
class DeduplicationTest {
    private static final int IDS = Soak.count(100_000, 20_000_000);
    private static final int BATCH = 2_000;

    @TempDir
    Path directory;

    @Test
    void twoProducersStoreEachIdempotencyKeyOnceAcrossGroups() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            List<BrokerClient> brokers = List.of(cluster.startBroker("a"), cluster.startBroker("b"));
            assertThat(cluster.run("topic create orders --dedup 2d").err()).contains("1s to 24h");
            cluster.ok("topic create orders -q 1 --dedup 10m");
            cluster.ok("topic update orders --permission rw");

            List<SendReceipt> first = sendOrders(cluster, 0, 200);
            List<SendReceipt> second = sendOrders(cluster, 100, 300);

            assertThat(second.subList(0, 100)).isEqualTo(first.subList(100, 200));
            assertThat(second)
                    .extracting(receipt -> receipt.queue() + "/" + receipt.queueOffset())
                    .doesNotHaveDuplicates();
            assertThat(brokers.stream().flatMap(broker -> Messages.read(broker, "orders", 0).stream()))
                    .hasSize(300);
            cluster.ok("topic update orders --dedup off");
            assertThat(sendOrders(cluster, 0, 1)).doesNotContainAnyElementsOf(first);
        }
    }

    @Test
    void produceStoresEachIdempotencyKeyOnce() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a");
            cluster.ok("topic create orders -q 1 --dedup 10m");

            String first = cluster.ok("produce orders lamp --idempotency-key order-1");
            assertThat(cluster.ok("produce orders lamp --idempotency-key order-1"))
                    .isEqualTo(first);
            cluster.ok("produce orders lamp --idempotency-key order-2");

            assertThat(cluster.run("produce orders --idempotency-key order-3").err())
                    .contains("needs a BODY or --file");
            assertThat(Messages.read(broker, "orders", 0)).hasSize(2);
        }
    }

    private static List<SendReceipt> sendOrders(OperatedCluster cluster, int from, int to) {
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            return IntStream.range(from, to)
                    .mapToObj(i -> producer.sendAsync(
                            Message.of("orders", "order " + i).withIdempotencyKey("order-" + i)))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        }
    }

    /** A soak run has so many ids that different ones share their hash bits in the index. */
    @Test
    void everyIdOutlivesAKill() throws Exception {
        String address = "127.0.0.1:" + TestPorts.reserve();
        List<String> arguments = List.of(
                "broker",
                "--listen",
                address,
                "--data",
                directory.toString(),
                "--set",
                "metricsPort=-1",
                "--set",
                "messageIndexEnable=false");
        try (AdminClient admin =
                new AdminClient(new AdminConfig(List.of(address), Duration.ofMinutes(1), null, null), Clock.system())) {
            BrokerClient broker = new BrokerClient(admin, new BrokerRef("c", "b", address, List.of()));
            try (ServerProcess process = new ServerProcess(arguments)) {
                process.untilReady();
                process.discardOutput();
                broker.call(new CreateTopic(
                        new TopicConfig("orders", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of("+dedup.window", "2h")),
                        "TBW102",
                        null));
                for (int from = 0; from < IDS; from += BATCH) {
                    assertThat(store(broker, from)).isEqualTo(from);
                }
                process.kill();
            }
            try (ServerProcess process = new ServerProcess(arguments)) {
                process.untilReady();
                process.discardOutput();
                for (int from = IDS - BATCH; from >= 0; from -= IDS / 50) {
                    assertThat(store(broker, from)).isEqualTo(from);
                }
                assertThat(broker.ranges("orders", 1).get(0).max()).isEqualTo(IDS);
                assertThat(store(broker, IDS)).isEqualTo(IDS);
            }
        }
    }

    /** Sends a batch of numbered ids until it is accepted, and returns the queue offset of the first. */
    private static long store(BrokerClient broker, int from) {
        ByteBuffer body = ByteBuffer.allocate(BATCH * 64);
        for (int id = from; id < from + BATCH; id++) {
            byte[] properties = ("UNIQ_KEY\1" + id + "\2").getBytes(UTF_8);
            body.putInt(23 + properties.length).putInt(0).putInt(0).putInt(0);
            body.putInt(1).put((byte) 1).putShort((short) properties.length).put(properties);
        }
        SendMessage request = new SendMessage(
                SendMessage.Form.BATCH, "p", "orders", "TBW102", 1, 0, 0, 1, 0, "", 0, false, null, true, body.flip());
        Command response = broker.call(request, ResponseCode.SERVICE_NOT_AVAILABLE);
        if (response.code() != 0) {
            response = await().until(
                            () -> broker.call(request, ResponseCode.SERVICE_NOT_AVAILABLE), sent -> sent.code() == 0);
        }
        return SendMessage.Answer.from(response.ext()).queueOffset();
    }
}
