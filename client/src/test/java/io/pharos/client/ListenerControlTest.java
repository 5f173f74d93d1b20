package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pharos.client.consumer.AcknowledgingListener;
import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.ListenerErrorHandler.Action;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.metrics.MicrometerMetrics;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.MessageQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules for failures, acknowledgments and pauses are the same for every kind of listener. */
class ListenerControlTest extends ClusterFixture {
    private static final Duration SOON = Duration.ofMillis(1);

    enum Kind {
        PULL,
        ORDERED,
        POP,
        ORDERED_POP;

        boolean isOrdered() {
            return this == ORDERED || this == ORDERED_POP;
        }

        boolean pops() {
            return this == POP || this == ORDERED_POP;
        }
    }

    private final String group = "g" + UUID.randomUUID();
    private final String topic = cluster.topic("t" + UUID.randomUUID(), 1);
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<String, Acknowledgment> open = new ConcurrentHashMap<>();

    private ConsumerBuilder builder(PharosClient owner, Kind kind) {
        ConsumerBuilder builder = owner.consumer(group)
                .subscribe(topic)
                .threads(1)
                .retryDelay(SOON)
                .recordFailureCause();
        return kind.pops() ? builder.usePop(Duration.ofMinutes(10)) : builder;
    }

    private PushConsumer listen(ConsumerBuilder builder, Kind kind, MessageListener listener) {
        MessageListener recording = message -> {
            calls.add(nameOf(message));
            listener.onMessage(message);
        };
        return kind.isOrdered() ? builder.listenInOrder(recording) : builder.listen(recording);
    }

    private PushConsumer listenManually(ConsumerBuilder builder, Kind kind) {
        AcknowledgingListener listener = (messages, acknowledgment) -> {
            open.put(nameOf(messages.get(0)), acknowledgment);
            calls.add(nameOf(messages.get(0)));
        };
        return kind.isOrdered() ? builder.listenManuallyInOrder(1, listener) : builder.listenManually(1, listener);
    }

    private static String nameOf(ReceivedMessage message) {
        return message.text() + "/" + message.retries();
    }

    private Acknowledgment awaitCall(String name) {
        return await().until(() -> open.get(name), Objects::nonNull);
    }

    @ParameterizedTest
    @EnumSource
    void handlerAndFatalExceptionsDecideAboutEachMessage(Kind kind) {
        send(topic, 0, 5);
        ConsumerBuilder builder = builder(client, kind)
                .deadLetterOn(IllegalArgumentException.class)
                .errorHandler((message, failure) -> switch (message.text()) {
                    case "1" -> Action.SKIP;
                    case "2" -> Action.DEAD_LETTER;
                    case "3" -> throw new AssertionError("the handler fails too");
                    default -> Action.RETRY;
                });

        PushConsumer consumer = listen(builder, kind, message -> {
            if (message.text().equals("0")) {
                throw new IOException("wrapped", new NumberFormatException("fatal"));
            } else if (message.retries() == 0) {
                throw new IOException("failed " + message.text());
            }
        });

        await().until(() -> calls.containsAll(List.of("3/1", "4/1")));
        consumer.close();
        assertThat(calls).containsExactlyInAnyOrder("0/0", "1/0", "2/0", "3/0", "3/1", "4/0", "4/1");
        assertThat(read("%DLQ%" + group, 2))
                .map(dead -> dead.property(ReceivedMessage.FAILURE_CAUSE).orElseThrow())
                .containsExactlyInAnyOrder(
                        "java.io.IOException: wrapped; caused by java.lang.NumberFormatException: fatal",
                        "java.io.IOException: failed 2");
    }

    @ParameterizedTest
    @EnumSource
    void manualOutcomeComesAfterTheCallAndTheFirstOneCounts(Kind kind) {
        send(topic, 0, 2);
        PushConsumer consumer = listenManually(builder(client, kind), kind);

        Acknowledgment first = awaitCall("0/0");
        if (!kind.isOrdered()) {
            // The only thread is free again.
            awaitCall("1/0").acknowledge();
        }
        if (!kind.pops()) {
            assertThat(cluster.offset(group, topic)).isLessThan(1);
        }
        first.nack(new IOException("later"));
        first.acknowledge();
        awaitCall("0/1").acknowledge();
        awaitCall("1/0").acknowledge();
        consumer.close();

        assertThat(calls).hasSize(3).endsWith(kind.isOrdered() ? "1/0" : "0/1");
        await().until(() -> cluster.offset(group, topic) == 2);
    }

    /** A transactional listener acknowledges before its commit, which can still fail or hang. */
    @ParameterizedTest
    @EnumSource
    void failureDuringTheCallOverridesItsAcknowledgment(Kind kind) {
        send(topic, 0, 3);
        ConsumerBuilder builder = builder(client, kind).listenerTimeout(Duration.ofMillis(500));
        AcknowledgingListener listener = (messages, acknowledgment) -> {
            String name = nameOf(messages.get(0));
            calls.add(name);
            acknowledgment.acknowledge();
            switch (name) {
                case "0/0" -> throw new IOException("the commit has failed");
                case "1/0" -> acknowledgment.nack(new IOException("the commit has failed"));
                case "2/0" -> new CountDownLatch(1).await();
                default -> {}
            }
        };

        PushConsumer unused =
                kind.isOrdered() ? builder.listenManuallyInOrder(1, listener) : builder.listenManually(1, listener);

        await().untilAsserted(() -> assertThat(calls).contains("0/1", "1/1", "2/1"));
    }

    @Test
    void listenerThreadHasTheApplicationsClassLoaderWhicheverThreadAcknowledges() throws InterruptedException {
        List<ClassLoader> loaders = new CopyOnWriteArrayList<>();
        send(topic, 0, 1);
        PushConsumer unused = builder(client, Kind.POP)
                .threads(2)
                .errorHandler((message, failure) -> {
                    loaders.add(Thread.currentThread().getContextClassLoader());
                    return Action.SKIP;
                })
                .listenManually(1, (messages, acknowledgment) -> open.put("0", acknowledgment));
        Acknowledgment acknowledgment = awaitCall("0");
        await().until(() -> listenerThreads().allMatch(thread -> thread.getState() == Thread.State.WAITING));

        Thread foreign = new Thread(() -> acknowledgment.nack(new IOException("later")));
        foreign.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        foreign.start();
        foreign.join();

        await().until(() -> !loaders.isEmpty());
        assertThat(loaders).containsExactly(Thread.currentThread().getContextClassLoader());
    }

    private Stream<Thread> listenerThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("pharos-listener-" + group));
    }

    @ParameterizedTest
    @EnumSource(names = {"PULL", "POP"})
    void callThatCloseInterruptsDoesNotReachTheErrorHandler(Kind kind) {
        send(topic, 0, 1);
        ConsumerBuilder builder = builder(client, kind).closeTimeout(SOON).errorHandler((message, failure) -> {
            calls.add("handler");
            return Action.SKIP;
        });
        PushConsumer consumer = listen(builder, kind, message -> new CountDownLatch(1).await());
        await().until(() -> !calls.isEmpty());

        consumer.close();

        await().until(() -> listenerThreads().findAny().isEmpty());
        assertThat(calls).containsExactly("0/0");
    }

    @Test
    void closeWaitsForAnOpenAcknowledgment() {
        send(topic, 0, 1);
        PushConsumer consumer = listenManually(builder(client, Kind.PULL).closeTimeout(TIMEOUT), Kind.PULL);
        Acknowledgment acknowledgment = awaitCall("0/0");

        CompletableFuture<Void> closed = CompletableFuture.runAsync(consumer::close);
        await().until(() -> consumer.assignment().isEmpty());
        assertThat(closed).isNotDone();
        acknowledgment.acknowledge();

        assertThat(closed).succeedsWithin(TIMEOUT);
        assertThat(cluster.offset(group, topic)).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void forgottenAcknowledgmentEndsAsADeadLetterWithoutTheHandler(Kind kind) {
        send(topic, 0, 1);
        ConsumerBuilder builder = builder(client, kind)
                .listenerTimeout(Duration.ofMillis(50))
                .maxRetries(0)
                .errorHandler((message, failure) -> Action.SKIP);

        PushConsumer unused = listenManually(builder, kind);

        assertThat(read("%DLQ%" + group, 1)
                        .get(0)
                        .property(ReceivedMessage.FAILURE_CAUSE)
                        .orElseThrow())
                .contains("the listener timed out");
    }

    @Test
    void stuckPopCallIsRetriedOnAnotherThread() {
        Semaphore stuck = new Semaphore(0);
        send(topic, 0, 1);
        try {
            PushConsumer unused =
                    listen(builder(client, Kind.POP).listenerTimeout(Duration.ofMillis(50)), Kind.POP, message -> {
                        if (message.retries() == 0) {
                            stuck.acquireUninterruptibly();
                        }
                    });

            await().until(() -> calls.contains("0/1"));
        } finally {
            stuck.release();
        }
        // The additional thread would otherwise exceed the listener's concurrency.
        await().atMost(Duration.ofSeconds(50)).until(() -> listenerThreads().count() == 1);
    }

    @ParameterizedTest
    @EnumSource
    void pausedListenerGetsNothingAndShowsItsLag(Kind kind) {
        MeterRegistry meters = new SimpleMeterRegistry();
        try (PharosClient measured =
                cluster.client().metrics(new MicrometerMetrics(meters)).connect()) {
            CompletableFuture<PushConsumer> self = new CompletableFuture<>();
            send(topic, 0, 3);
            PushConsumer consumer = listen(builder(measured, kind).paused(), kind, message -> {
                if (message.text().equals("0")) {
                    self.join().pause();
                }
            });
            self.complete(consumer);

            await().until(() -> meters.get("pharos.consumer.lag")
                            .tags("group", group, "topic", topic)
                            .gauge()
                            .value()
                    == 3);
            assertThat(calls).isEmpty();
            consumer.resume();
            await().until(consumer::isPaused);
            consumer.checkFetching();
            assertThat(calls).containsExactly("0/0");
            consumer.resume();

            await().untilAsserted(() -> assertThat(calls).containsExactly("0/0", "1/0", "2/0"));
            consumer.close();
            assertThat(meters.find("pharos.consumer.lag").gauges()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PULL", "ORDERED"})
    void seekReplaysOrSkipsAndIsCommitted(Kind kind) {
        send(topic, 0, 2);
        PushConsumer consumer = listen(builder(client, kind), kind, message -> {});
        await().until(() -> cluster.offset(group, topic) == 2);

        consumer.seek(StartPosition.EARLIEST);
        await().until(() -> calls.size() == 4);
        consumer.pause();
        send(topic, 2, 4);
        assertThat(read(topic, 4)).hasSize(4);
        consumer.seek(StartPosition.LATEST);
        assertThat(cluster.offset(group, topic)).isEqualTo(4);
        MessageQueue queue = client.queues(topic).get(0);
        assertThatThrownBy(() -> consumer.seek(queue, 5)).hasMessageContaining("from 0 to 4");
        consumer.seek(queue, 3);
        assertThat(cluster.offset(group, topic)).isEqualTo(3);
        consumer.resume();

        await().untilAsserted(() -> assertThat(calls).containsExactly("0/0", "1/0", "0/0", "1/0", "3/0"));
    }

    @Test
    void seekEndsTheReplayOfAnOperatorsReset() {
        int count = 200;
        CompletableFuture<Void> released = new CompletableFuture<>();
        send(topic, 0, count);
        assertThat(read(topic, count)).hasSize(count);
        // It can fetch only a part of the queue.
        PushConsumer consumer = listen(
                builder(client, Kind.PULL).prefetchBytes(1024).startFrom(StartPosition.LATEST), Kind.PULL, message -> {
                    released.join();
                });
        await().until(() -> cluster.offset(group, topic) == count);
        cluster.call(new InvokeBrokerToResetOffset(group, topic, 0, 1L, 0, true));
        try {
            await().until(() -> !calls.isEmpty());
            consumer.seek(StartPosition.LATEST);
        } finally {
            released.complete(null);
        }

        assertThat(cluster.offset(group, topic)).isEqualTo(count);
        send(topic, count, count + 1);
        await().until(() -> cluster.offset(group, topic) == count + 1);
    }

    @Test
    void settingsThatCouldNotWorkAreRefused() {
        assertThatThrownBy(() -> listen(builder(client, Kind.POP), Kind.POP, message -> {})
                        .seek(StartPosition.EARLIEST))
                .hasMessageContaining("resetOffsets");
        assertThatThrownBy(() -> builder(client, Kind.PULL).startPolling()).hasMessageContaining("has no listener");
        assertThatThrownBy(() -> builder(client, Kind.POP).listenToBatches(33, messages -> {}))
                .hasMessageContaining("from 1 to 32");
        assertThatThrownBy(() -> client.consumer(group).retryDelay(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageContaining("shorter than the first");
    }
}
