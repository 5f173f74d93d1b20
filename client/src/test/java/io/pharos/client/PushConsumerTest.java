package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.message.BodyCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PushConsumerTest extends ClusterFixture {
    private final List<String> seen = new CopyOnWriteArrayList<>();

    private void record(ReceivedMessage message) {
        seen.add(message.text());
    }

    @Test
    void failingMessageIsRetriedAndThenBecomesADeadLetter() {
        send(cluster.topic("Failing", 1), 0, 1);
        client.consumer("failing")
                .subscribe("Failing")
                .maxRetries(1)
                .retryDelayLevel(1)
                .listen(message -> {
                    seen.add(message.topic() + message.retries());
                    throw new AssertionError("an Error must not end the worker");
                });

        assertThat(read("%DLQ%failing", 1).get(0).text()).isEqualTo("0");
        assertThat(seen).containsExactly("Failing0", "Failing1");
    }

    @Test
    void corruptBodyBecomesADeadLetterAndBlocksNothing() {
        String topic = cluster.topic("Corrupt", 1);
        ByteBuffer truncated = ByteBuffer.wrap(BodyCodec.compress(BodyCodec.ZLIB, new byte[1000]), 0, 6);
        cluster.call(new SendMessage(
                SendMessage.Form.SHORT,
                "p",
                topic,
                "TBW102",
                4,
                0,
                BodyCodec.ZLIB,
                1,
                0,
                "",
                0,
                false,
                null,
                false,
                truncated));
        send(topic, 0, 3);
        client.consumer("corrupt").subscribe(topic).maxRetries(0).listenInOrder(this::record);

        ReceivedMessage dead = read("%DLQ%corrupt", 1).get(0);
        assertThat(dead.storedBody()).isEqualTo(truncated);
        assertThatThrownBy(dead::body).isInstanceOf(CorruptMessageException.class);
        await().until(() -> seen.equals(numbers(0, 3)));
    }

    @Test
    void orderedFailureHoldsOnlyItsOwnQueue() {
        String topic = cluster.topic("Held", 2);
        send(topic, 0, 3);
        AtomicInteger retries = new AtomicInteger();
        client.consumer("held")
                .subscribe(topic)
                .threads(1)
                .localRetryDelay(Duration.ofMillis(10))
                .listenInOrder(message -> {
                    if (message.text().equals("1") && !seen.contains("other")) {
                        retries.set(message.retries());
                        throw new IOException("not yet");
                    }
                    record(message);
                });
        await().until(() -> retries.get() > 2);
        producer.send(Message.of(topic, "other").withOrderingKey("1"));

        await().untilAsserted(() -> assertThat(seen).containsExactly("0", "other", "1", "2"));
    }

    @Test
    void orderedMembersHandOverWithoutGapOrRepeat() {
        String topic = cluster.topic("Handover", 1);
        send(topic, 0, 400);
        Semaphore allowed = new Semaphore(0);
        Supplier<PushConsumer> join = () -> client.consumer("handover")
                .subscribe(topic)
                .localRetryDelay(Duration.ofMillis(10))
                .listenInOrder(message -> {
                    if (!allowed.tryAcquire()) {
                        throw new IOException("not yet");
                    }
                    record(message);
                });
        PushConsumer member = join.get();
        for (int round = 0; round < 4; round++) {
            allowed.release(100);
            PushConsumer next = join.get();
            await().until(() -> allowed.availablePermits() == 0);
            member.close();
            member = next;
        }
        member.close();
        assertThat(seen).isEqualTo(numbers(0, 400));
    }

    @Test
    void offsetStaysAtTheSlowestMessageAndCloseWaitsForIt() {
        String topic = cluster.topic("Slow", 1);
        send(topic, 0, 10);
        CountDownLatch release = new CountDownLatch(1);
        PushConsumer consumer = client.consumer("slow").subscribe(topic).listen(message -> {
            if (message.text().equals("3")) {
                release.await();
            }
            record(message);
        });
        await().until(() -> seen.size() == 9 && cluster.offset("slow", topic) == 3);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(consumer::close);
        await().until(() -> consumer.assignment().isEmpty());
        assertThat(closed).isNotDone();
        release.countDown();
        closed.join();
        assertThat(cluster.offset("slow", topic)).isEqualTo(10);
        assertThat(cluster.call(new GetConsumerListByGroup("slow")).code()).isNotZero();
    }

    @Test
    void closeTimeoutLeavesAStuckMessageUncommitted() {
        send(cluster.topic("Stuck", 1), 0, 3);
        PushConsumer consumer = client.consumer("stuck")
                .subscribe("Stuck")
                .threads(1)
                .closeTimeout(Duration.ofMillis(10))
                .listen(message -> {
                    record(message);
                    new CountDownLatch(seen.size() - 1).await();
                });
        await().until(() -> seen.size() == 2);
        consumer.close();
        assertThat(cluster.offset("stuck", "Stuck")).isOne();
    }

    @Test
    void tagsWithEqualHashesAreToldApart() {
        String topic = cluster.topic("Tags", 1);
        List.of("Aa", "BB", "c", "d")
                .forEach(tag -> producer.send(Message.of(topic, tag).withTag(tag)));
        client.consumer("tags").subscribe(topic, "BB || c").listenInOrder(this::record);

        await().until(() -> cluster.offset("tags", topic) == 4);
        assertThat(seen).containsExactly("BB", "c");
    }

    @Test
    void operatorResetRedelivers() {
        send(cluster.topic("Reset", 1), 0, 3);
        client.consumer("reset").subscribe("Reset").listenInOrder(this::record);
        await().until(() -> cluster.offset("reset", "Reset") == 3);
        cluster.call(new InvokeBrokerToResetOffset("reset", "Reset", 0, 1L, 0, true));

        await().untilAsserted(() -> assertThat(seen).containsExactly("0", "1", "2", "1", "2"));
    }

    @Test
    void broadcastReachesEveryMemberAndResumesFromItsDirectory(@TempDir Path directory) {
        String topic = cluster.topic("Broadcast", 1);
        send(topic, 0, 1);
        ConsumerBuilder durable = client.consumer("all").subscribe(topic).broadcast(directory);
        PushConsumer first = durable.listenInOrder(this::record);
        PollConsumer other = client.consumer("all").subscribe(topic).broadcast().startPolling();
        assertThatThrownBy(durable::startPolling).hasMessageContaining("is in use");
        send(topic, 1, 3);
        await().until(() -> seen.size() == 2);
        first.close();
        send(topic, 3, 5);
        durable.listenInOrder(this::record);

        await().untilAsserted(() -> assertThat(seen).isEqualTo(numbers(1, 5)));
        assertThat(pollText(other, 4)).isEqualTo(numbers(1, 5));
    }

    @Test
    void membersWithDifferentTopicsEachReceiveAllOfTheirOwn() {
        List<String> topics = List.of(cluster.topic("Invoices", 4), cluster.topic("Parcels", 4));
        List<PushConsumer> members = topics.stream()
                .map(topic -> client.consumer("shared")
                        .subscribe(topic)
                        .maxRetries(1)
                        .retryDelayLevel(1)
                        .listen(message -> {
                            seen.add(topic + " got " + message.topic() + message.text());
                            if (message.text().equals("0")) {
                                throw new IOException("on purpose");
                            }
                        }))
                .toList();
        // One of them gives up the retry queue, or never gets it.
        await().until(() ->
                members.stream().mapToInt(member -> member.assignment().size()).sum() == 9);
        List<String> expected = new ArrayList<>();
        for (String topic : topics) {
            for (String body : numbers(0, 20)) {
                producer.send(Message.of(topic, body));
                expected.add(topic + " got " + topic + body);
            }
        }

        // The owner of the retry queue must not acknowledge the other member's failed message.
        assertThat(read("%DLQ%shared", 2)).map(ReceivedMessage::text).containsOnly("0");
        await().untilAsserted(() -> assertThat(seen).hasSameElementsAs(expected));
    }
}
