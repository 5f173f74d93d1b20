package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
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
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.client.route.WatcherSettings;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pull.BulkPop;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcome of a popped message reaches its broker despite a short outage, or the consumer's close. */
class PopOutcomeTest extends ClusterFixture {
    private static final Duration INVISIBLE = Duration.ofHours(1);

    private final String group = "g" + UUID.randomUUID();
    private final String topic = cluster.topic("t" + UUID.randomUUID(), 1);
    private final EventLoop timer = new EventLoop("test-timer");
    private final Network network = new Network(TIMEOUT, null, null, Clock.system(), timer);
    private final RouteCache routes = new RouteCache(
            network,
            new WatcherSettings(List.of(cluster.nameServer.address()), TIMEOUT, TIMEOUT, TIMEOUT, 1, TIMEOUT, null));
    private final Children children = new Children();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        children.closeAll();
        routes.close();
        timer.close();
    }

    /** {@code link} may replace, delay or fail each request. */
    private ConsumerBuilder builder(Function<Request, CompletableFuture<Request>> link) {
        Rpc.Factory factory = (name, handlers, lost) -> new Rpc() {
            private final Rpc real = network.open(name, handlers, lost);

            @Override
            public CompletableFuture<Command> call(String address, Request request, Duration timeout) {
                return link.apply(request).thenCompose(sent -> real.call(address, sent, timeout));
            }

            @Override
            public void close() {
                real.close();
            }
        };
        ClientContext context = new ClientContext(
                "test",
                new Namespace(""),
                TIMEOUT,
                routes,
                factory,
                Clock.system(),
                timer,
                ClientMetrics.NONE,
                children);
        return new ConsumerBuilder(context, group).subscribe(topic);
    }

    /** Fails the first attempt of each acknowledgment and of each change of an invisible time. */
    private ConsumerBuilder unreliable() {
        Set<Object> tried = ConcurrentHashMap.newKeySet();
        return builder(request -> {
                    Object key = request instanceof BatchAck ? BatchAck.class : request;
                    boolean isOutcome = request instanceof AckMessage
                            || request instanceof BatchAck
                            || request instanceof ChangeInvisibleTime;
                    return isOutcome && tried.add(key)
                            ? CompletableFuture.failedFuture(new ConnectException("the broker is restarting"))
                            : CompletableFuture.completedFuture(request);
                })
                .usePop(INVISIBLE)
                .threads(1)
                .maxRetries(1)
                .retryDelay(Duration.ofMillis(1));
    }

    private void failOnOne(List<ReceivedMessage> messages) throws IOException {
        if (messages.size() == 1) {
            calls.add(messages.get(0).text() + "/" + messages.get(0).retries());
        }
        if (messages.stream().anyMatch(message -> message.text().equals("1"))) {
            throw new IOException("bad message");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedAcknowledgmentsAndRetriesAreSentAgain(boolean ordered) {
        send(topic, 0, 3);
        assertThat(read(topic, 3)).hasSize(3);

        PushConsumer unused = ordered
                ? unreliable().listenToBatchesInOrder(3, this::failOnOne)
                : unreliable().listenToBatches(3, this::failOnOne);

        await().until(() -> cluster.offset(group, topic) == 3);
        assertThat(calls)
                .isEqualTo(ordered ? List.of("0/0", "1/0", "1/1", "2/0") : List.of("0/0", "1/0", "2/0", "1/1"));
        assertThat(read("%DLQ%" + group, 1)).map(ReceivedMessage::text).containsExactly("1");
    }

    @Test
    void callThatCloseInterruptsUsesNoRetry() {
        send(topic, 0, 1);
        // The test cannot wait for the invisible time.
        PushConsumer consumer = builder(request -> CompletableFuture.completedFuture(
                        request instanceof ChangeInvisibleTime change
                                ? new ChangeInvisibleTime(change.delivery(), 0, change.suspend())
                                : request))
                .usePop(INVISIBLE)
                .closeTimeout(Duration.ofMillis(1))
                .listen(message -> {
                    calls.add(message.text());
                    new CountDownLatch(1).await();
                });
        await().until(() -> !calls.isEmpty());

        consumer.close();

        assertThat(client.consumer(group).subscribe(topic).startPopping().receive(1, INVISIBLE, TIMEOUT))
                .map(popped -> popped.message().retries())
                .containsExactly(0);
    }

    @Test
    void closeWaitsForAcknowledgmentsToABrokerWithoutBulkPops() {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        send(topic, 0, 1);
        PopConsumer consumer = builder(request -> request instanceof AckMessage
                        ? arrived.thenApply(now -> request)
                        : CompletableFuture.completedFuture(
                                request instanceof NamedPop named && named.pop() instanceof BulkPop bulk
                                        ? bulk.pop()
                                        : request))
                .startPopping();
        PoppedMessage message = consumer.receive(1, INVISIBLE, TIMEOUT).get(0);
        CompletableFuture<Void> acknowledged = consumer.ackAsync(message);

        Thread closing = new Thread(consumer::close);
        closing.start();
        await().until(() -> closing.getState() != Thread.State.RUNNABLE);
        arrived.complete(null);

        assertThat(acknowledged).succeedsWithin(TIMEOUT);
    }
}
