package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.ProducerBuilder;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the client does only on a batch topic. */
class PackedBatchesTest extends ClusterFixture implements ClusterFixture.OnBatchTopics {
    private static final int MESSAGES = 200;

    @ParameterizedTest
    @CsvSource({",0x1C1", "NONE,0xC0", "ZSTD,0x2C1", "ZLIB,0x3C1"})
    void producerPacksWithItsCompressionAndConsumerGetsEachMessage(Compression compression, int sysFlag) {
        String topic = cluster.topic("Packed" + compression, 1);
        ProducerBuilder builder = client.producer().sendTimeout(TIMEOUT);
        List<SendReceipt> receipts = new ArrayList<>();
        try (Producer packing = (compression == null ? builder : builder.compression(compression)).start()) {
            // Whether sends overlap, and so form a batch, is up to the threads.
            await().until(() -> receipts.addAll(sendAll(packing, topic, receipts.size()))
                    && stored(topic, receipts.size() - MESSAGES).stream()
                            .anyMatch(record -> record.sysFlag() == sysFlag && InnerBatch.messages(record) > 10));
        }

        List<ReceivedMessage> all = read(topic, receipts.size());
        assertThat(all).map(ReceivedMessage::text).isEqualTo(numbers(0, receipts.size()));
        assertThat(all)
                .map(ReceivedMessage::messageId)
                .isEqualTo(receipts.stream().map(SendReceipt::messageId).toList());
        assertThat(all).allSatisfy(message -> {
            assertThat(message.queueOffset()).isEqualTo(Long.parseLong(message.text()));
            assertThat(message.tag()).hasValue(message.queueOffset() % 2 == 0 ? "even" : "odd");
            assertThat(message.properties()).isEmpty();
            assertThat(message.allProperties()).containsKey("CLUSTER").doesNotContainKey(InnerBatch.COUNT);
        });
    }

    /** All producers of a JVM share the buffer from which batches are compressed. */
    @Test
    void concurrentProducersKeepTheirBodiesApart() {
        IntStream.range(0, 3)
                .mapToObj(number -> cluster.topic("Apart" + number, 1))
                .map(topic -> CompletableFuture.runAsync(() -> sendAndCompare(topic), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void sendAndCompare(String topic) {
        List<String> bodies = IntStream.range(0, 2_000)
                .mapToObj(i -> (topic + i).repeat(1 + i % 40))
                .toList();
        try (Producer own =
                client.producer().sendTimeout(TIMEOUT).maxBatchBytes(8 << 10).start()) {
            bodies.forEach(body -> own.sendOneWay(Message.of(topic, body).withOrderingKey("0")));
        }
        assertThat(read(topic, bodies.size())).map(ReceivedMessage::text).isEqualTo(bodies);
    }

    @Test
    void failedMemberIsRetriedAlone() {
        String topic = cluster.topic("Retried", 1);
        sendAll(producer, topic, 0);
        List<String> received = new CopyOnWriteArrayList<>();

        PushConsumer consumer = client.consumer("retrying")
                .subscribe(topic)
                .maxRetries(0)
                .listen(message -> {
                    received.add(message.text());
                    if (message.text().equals("150")) {
                        throw new IllegalStateException("no stock");
                    }
                });
        await().until(() -> cluster.offset("retrying", topic) == MESSAGES);
        consumer.close();

        assertThat(received).containsExactlyInAnyOrderElementsOf(numbers(0, MESSAGES));
        assertThat(read("%DLQ%retrying", 1)).map(ReceivedMessage::text).containsExactly("150");
    }

    @Test
    void seekIntoABatchAndATagFilterSkipTheOtherMembers() {
        String topic = cluster.topic("Seeking", 1);
        SendReceipt first = sendAll(producer, topic, 0).get(0);

        try (PollConsumer consumer =
                client.consumer("seeking").subscribe(topic, "odd").startPolling()) {
            assertThat(pollText(consumer, 2)).containsExactly("1", "3");
            consumer.seek(first.queue(), 194);
            assertThat(pollText(consumer, 3)).containsExactly("195", "197", "199");
        }
    }

    private static List<SendReceipt> sendAll(Producer producer, String topic, int first) {
        return IntStream.range(first, first + MESSAGES)
                .mapToObj(i -> producer.sendAsync(Message.of(topic, Integer.toString(i))
                        .withTag(i % 2 == 0 ? "even" : "odd")
                        .withOrderingKey("0")))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static List<MessageRecord> stored(String topic, long offset) {
        int flags = PullMessage.SUBSCRIPTION | PullMessage.BULK | InnerBatch.PULL_FLAG;
        return Records.of(
                cluster.call(new PullMessage(false, "raw", topic, 0, offset, 1, flags, 0, 0, "*", 0, "TAG", null))
                        .body());
    }
}
