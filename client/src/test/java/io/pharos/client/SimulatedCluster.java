package io.pharos.client;

import io.pharos.base.Scheduler;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Children;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.client.internal.SharedRoutes;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.quota.UrgentSend;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Routes, brokers and time under a test's control. Single-threaded. */
public final class SimulatedCluster implements SharedRoutes, Rpc {
    public final ManualClock clock = new ManualClock();
    public final ManualScheduler scheduler = new ManualScheduler(clock);
    public final List<Call> calls = new ArrayList<>();
    /** Sees each request, and may respond. A request without a response times out. */
    public Consumer<Call> brokers = call -> {};

    public volatile Executor network = Runnable::run;

    /** As it was sent. A {@link Call} has an {@link UrgentSend} as a plain one. */
    public Request lastRequest;

    private final Map<String, Consumer<Route>> watchers = new HashMap<>();
    private final Map<String, Route> routes = new HashMap<>();

    /** A request to a broker, whose address is its name. */
    public record Call(String broker, Request request, CompletableFuture<Command> response) {
        public void respond(Reply reply) {
            response.complete(Command.response(0, reply));
        }
    }

    public ClientContext context() {
        return new ClientContext(
                "test",
                new Namespace(""),
                Duration.ofSeconds(3),
                this,
                (name, handlers, lost) -> this,
                clock,
                scheduler,
                ClientMetrics.NONE,
                new Children());
    }

    /** Gives topic T one queue on each broker, with the broker's permission. */
    public void route(Map<String, Integer> permissions) {
        route("T", permissions);
    }

    /** Gives topic T one queue on broker a, whose master is now at another address. */
    public void failOver(String address) {
        route("T", Map.of("a", 6), name -> address, Map.of());
    }

    public void route(String topic, Map<String, Integer> permissions) {
        route(topic, permissions, name -> name, Map.of());
    }

    /** As {@link #route(Map)}, from a name server that reserves queues of groups that are down. */
    public void route(Map<String, Integer> permissions, Map<String, Integer> reserved) {
        route("T", permissions, name -> name, reserved);
    }

    private void route(
            String topic,
            Map<String, Integer> permissions,
            UnaryOperator<String> master,
            Map<String, Integer> reserved) {
        Route route = Route.of(
                topic,
                new TopicRoute(
                        permissions.keySet().stream()
                                .map(name -> new BrokerData(
                                        "c", name, new TreeMap<>(Map.of(0L, master.apply(name))), null, false))
                                .toList(),
                        permissions.entrySet().stream()
                                .map(entry -> new QueueData(entry.getKey(), 1, 1, entry.getValue(), 0))
                                .toList(),
                        Map.of(),
                        null,
                        null,
                        reserved));
        routes.put(topic, route);
        watchers.getOrDefault(topic, unused -> {}).accept(route);
    }

    public void advanceMillis(long millis) {
        scheduler.advance(Duration.ofMillis(millis));
    }

    public List<Call> calls(Class<?> type) {
        return calls.stream().filter(call -> type.isInstance(call.request())).toList();
    }

    @Override
    public Scheduler.Cancellation watch(String topic, Consumer<Route> listener) {
        watchers.put(topic, listener);
        Scheduler.Cancellation first =
                scheduler.schedule(Duration.ZERO, () -> listener.accept(routes.getOrDefault(topic, Route.MISSING)));
        return () -> {
            first.cancel();
            watchers.remove(topic, listener);
        };
    }

    public boolean isWatched(String topic) {
        return watchers.containsKey(topic);
    }

    @Override
    public void refresh(String topic) {}

    @Override
    public UnavailableException unreachable() {
        return new UnavailableException("no name server", null);
    }

    @Override
    public CompletableFuture<Command> call(String address, Request request, Duration timeout) {
        Request timed = request instanceof KeyedSend keyed ? keyed.send() : request;
        Request plain = timed instanceof UrgentSend urgent ? urgent.send() : timed;
        Call call = new Call(
                address, plain instanceof SendMessage send ? withOwnBody(send) : plain, new CompletableFuture<>());
        calls.add(call);
        lastRequest = request;
        scheduler.schedule(timeout, () -> call.response().completeExceptionally(new TimeoutException("no response")));
        brokers.accept(call);
        return call.response();
    }

    /** After the response, a producer uses the buffer for another batch. */
    private static SendMessage withOwnBody(SendMessage send) {
        return new SendMessage(
                send.form(),
                send.producerGroup(),
                send.topic(),
                send.defaultTopic(),
                send.defaultTopicQueues(),
                send.queueId(),
                send.sysFlag(),
                send.bornMillis(),
                send.flag(),
                send.properties(),
                send.reconsumeTimes(),
                send.unitMode(),
                send.maxReconsumeTimes(),
                send.batch(),
                ByteBuffer.allocate(send.body().remaining())
                        .put(send.body().duplicate())
                        .flip());
    }

    @Override
    public void onNetworkThread(Runnable task) {
        network.execute(task);
    }

    @Override
    public void close() {}
}
