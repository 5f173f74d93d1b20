package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.internal.Children;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.Network;
import io.pharos.client.internal.RouteCache;
import io.pharos.client.internal.Rpc;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.client.route.WatcherSettings;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.internal.pull.CarriedAcks;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The listener's clock stands still, so all of its calls are fast. It blocks in one call, with a backlog left. */
class PopPrefetchTest extends ClusterFixture {
    private static final int MESSAGES = 200;
    private static final int BLOCKING_CALL = 40;
    private static final Duration INVISIBLE = Duration.ofHours(1);
    private static final Duration TICK = Duration.ofMillis(100);

    private final String group = "g" + UUID.randomUUID();
    private final String topic = cluster.topic("t" + UUID.randomUUID(), 1);
    private final ManualClock clock = new ManualClock();
    private final EventLoop timer = new EventLoop("test-timer");
    private final Network network = new Network(TIMEOUT, null, null, Clock.system(), timer);
    private final RouteCache routes = new RouteCache(
            network,
            new WatcherSettings(List.of(cluster.nameServer.address()), TIMEOUT, TIMEOUT, TIMEOUT, 1, TIMEOUT, null));
    private final Children children = new Children();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private volatile boolean brokerIgnoresBulkPops;

    enum Cause {
        CLOSE,
        PAUSE,
        LONG_WAIT
    }

    private void startClock() {
        Scheduler.Cancellation unused = timer.every(TICK, () -> clock.advance(TICK));
    }

    private void closeListener() {
        unblocked.complete(null);
        // A pop that finds nothing ends only when its time has passed.
        startClock();
        children.closeAll();
    }

    @AfterEach
    void close() {
        closeListener();
        routes.close();
        timer.close();
    }

    private Rpc recording(Rpc real) {
        return new Rpc() {
            @Override
            public CompletableFuture<Command> call(String address, Request sent, Duration timeout) {
                Request request = sent instanceof NamedPop named ? named.pop() : sent;
                requests.add(request);
                return real.call(
                        address, brokerIgnoresBulkPops && request instanceof BulkPop bulk ? bulk.pop() : sent, timeout);
            }

            @Override
            public void close() {
                real.close();
            }
        };
    }

    private ConsumerBuilder builder() {
        Rpc.Factory factory = (name, handlers, lost) -> recording(network.open(name, handlers, lost));
        ClientContext context = new ClientContext(
                "test", new Namespace(""), TIMEOUT, routes, factory, clock, timer, ClientMetrics.NONE, children);
        return new ConsumerBuilder(context, group).subscribe(topic);
    }

    private PushConsumer listenUntilBlocked(ConsumerBuilder builder) {
        PushConsumer consumer = builder.usePop(INVISIBLE).threads(1).listen(message -> {
            calls.add(message.text());
            if (calls.size() == BLOCKING_CALL) {
                unblocked.get();
            }
        });
        await().until(() -> calls.size() == BLOCKING_CALL);
        return consumer;
    }

    private void orderByKey() {
        assertThat(cluster.call(new CreateGroup(GroupConfig.of(group).withAttributes(Map.of("+key.max.inflight", "1"))))
                        .code())
                .isZero();
    }

    @Test
    void fastListenerGetsRunsOfAKey() {
        orderByKey();
        send(topic, 0, MESSAGES);

        var unused = listenUntilBlocked(builder());

        await().until(() -> inFlight() > 1);
        assertThat(requests).filteredOn(BulkPop.class::isInstance).hasSizeLessThan(BLOCKING_CALL);
        assertThat(calls).isEqualTo(numbers(0, BLOCKING_CALL));
    }

    @Test
    void slowCallEndsItsRunWithoutUsingAnAttempt() {
        orderByKey();
        send(topic, 0, MESSAGES);
        PushConsumer consumer = listenUntilBlocked(builder());

        clock.advance(Duration.ofSeconds(2));
        unblocked.complete(null);

        await().until(() -> calls.size() == MESSAGES);
        assertThat(requests).anyMatch(request -> request instanceof ChangeInvisibleTime change && change.suspend());
        assertThat(calls).isEqualTo(numbers(0, MESSAGES));
        stop(consumer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nextReceiveCarriesTheAcknowledgments(boolean hasKeys) {
        if (hasKeys) {
            orderByKey();
        }
        send(topic, 0, 40);
        List<CompletableFuture<Void>> acks = new ArrayList<>();
        try (PopConsumer consumer = builder().startPopping()) {
            while (acks.size() < 40) {
                consumer.receive(1, INVISIBLE, Duration.ZERO).forEach(message -> acks.add(consumer.ackAsync(message)));
            }
        }

        assertThat(acks).allSatisfy(ack -> assertThat(ack).isCompleted());
        assertThat(requests).anyMatch(CarriedAcks.class::isInstance);
        assertThat(inFlight()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ackAndReceiveCarriesTheAcknowledgments(boolean hasKeys) {
        if (hasKeys) {
            orderByKey();
        }
        send(topic, 0, 40);
        List<String> texts = new ArrayList<>();
        try (PopConsumer consumer = builder().startPopping()) {
            List<PoppedMessage> held = consumer.ackAndReceive(List.of(), 1, INVISIBLE, Duration.ZERO);
            while (!held.isEmpty()) {
                held.forEach(message -> texts.add(message.message().text()));
                held = consumer.ackAndReceive(held, 4, INVISIBLE, Duration.ZERO);
            }
            assertThat(inFlight()).isZero();
        }

        assertThat(texts).isEqualTo(numbers(0, 40));
        assertThat(requests).anyMatch(CarriedAcks.class::isInstance);
    }

    private void stop(PushConsumer consumer) {
        consumer.pause();
        closeListener();
    }

    private long inFlight() {
        return ConsumeStats.decode(
                        cluster.call(new GetConsumeStats(group, topic, null)).body())
                .inFlight();
    }

    private List<PoppedMessage> receive(int count, Duration invisibleTime) {
        List<PoppedMessage> all = new ArrayList<>();
        try (PopConsumer other = client.consumer(group).subscribe(topic).startPopping()) {
            while (all.size() < count) {
                assertThat(all.addAll(other.receive(count - all.size(), invisibleTime, TIMEOUT)))
                        .isTrue();
            }
        }
        return all;
    }

    private List<Integer> popSizes() {
        return requests.stream()
                .filter(BulkPop.class::isInstance)
                .map(request -> ((BulkPop) request).maxMessages())
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void prefetchedMessagesReturnWithoutARetryWhileTheListenerIsBlocked(Cause cause) {
        send(topic, 0, MESSAGES);
        PushConsumer consumer = listenUntilBlocked(builder());
        await().until(() -> cluster.offset(group, topic) == BLOCKING_CALL - 1 && inFlight() > BLOCKING_CALL / 2);

        switch (cause) {
            case CLOSE -> new Thread(consumer::close).start();
            case PAUSE -> consumer.pause();
            case LONG_WAIT -> startClock();
        }

        List<PoppedMessage> rest = receive(MESSAGES - BLOCKING_CALL, INVISIBLE);
        stop(consumer);
        assertThat(rest).allMatch(popped -> popped.message().retries() == 0);
        assertThat(rest)
                .extracting(popped -> popped.message().text())
                .containsExactlyInAnyOrderElementsOf(numbers(BLOCKING_CALL, MESSAGES));
        assertThat(calls).isEqualTo(numbers(0, BLOCKING_CALL));
        await().until(() -> cluster.offset(group, topic) == BLOCKING_CALL);
    }

    @Test
    void prefetchBytesOfOneTurnsPrefetchOff() {
        send(topic, 0, MESSAGES);

        stop(listenUntilBlocked(builder().prefetchBytes(1)));

        assertThat(popSizes()).containsOnly(1);
    }

    @Test
    void listenerDoesNotPrefetchFromABrokerWithoutBulkPops() {
        brokerIgnoresBulkPops = true;
        send(topic, 0, MESSAGES);

        stop(listenUntilBlocked(builder()));

        assertThat(popSizes()).containsOnly(1);
    }

    @Test
    void retriesDoNotWaitBehindEachOther() {
        send(topic, 0, MESSAGES);
        List<PoppedMessage> held = receive(60, INVISIBLE);
        PushConsumer consumer = listenUntilBlocked(builder());
        consumer.pause();
        unblocked.complete(null);
        try (PopConsumer other = client.consumer(group).subscribe(topic).startPopping()) {
            held.forEach(message -> other.changeInvisibleTime(message, Duration.ZERO));
        }

        consumer.resume();
        await().until(() -> calls.containsAll(numbers(0, 60)));
        stop(consumer);

        assertThat(Collections.frequency(popSizes(), 1)).isGreaterThan(50);
        assertThat(calls).doesNotHaveDuplicates();
    }

    @Test
    void brokerWithoutBulkPopsGetsOrdinaryRequests() {
        brokerIgnoresBulkPops = true;
        send(topic, 0, 50);
        PopConsumer consumer = builder().startPopping();

        List<PoppedMessage> messages = consumer.receive(500, INVISIBLE, TIMEOUT);
        messages.stream().map(consumer::ackAsync).toList().forEach(CompletableFuture::join);

        assertThat(messages).hasSize(32);
        assertThat(requests).noneMatch(BatchAck.class::isInstance);
        await().until(() -> cluster.offset(group, topic) == 32);
    }
}
