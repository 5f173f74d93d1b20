package io.pharos.broker.consume.pull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.broker.state.position.Start;
import io.pharos.broker.state.position.StartPeers;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.ExchangeGroupStart;
import io.pharos.protocol.internal.group.ExchangeGroupStart.Moment;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** Exchanges the starts of groups with the masters in a topic's route. Thread-safe. */
final class StartExchange implements StartPeers {
    /** A consumer waits for the exchange, and gives up its query after 5 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_SLOW = 10_000;

    private final ClusterClient cluster;
    private final String ownName;
    private final Clock clock;
    private final Scheduler timer;

    /** The exchanges that have just timed out. A consumer queries its queues one by one, and must not wait for each. */
    private final Cache<List<String>, Boolean> slow;

    StartExchange(ClusterClient cluster, String ownName, Clock clock, Scheduler timer) {
        this.cluster = cluster;
        this.ownName = ownName;
        this.clock = clock;
        this.timer = timer;
        slow = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(Duration.ofSeconds(10))
                .maximumSize(MAX_SLOW)
                .build();
    }

    @Override
    public CompletableFuture<List<Start>> exchange(String group, String topic, @Nullable Start own) {
        return exchange(group, topic, own, ownName);
    }

    /** Offers a start that this broker cannot record to all masters, including that of its own broker group. */
    void announce(String group, String topic, Start start) {
        CompletableFuture<?> unused = exchange(group, topic, start, null);
    }

    private CompletableFuture<List<Start>> exchange(
            String group, String topic, @Nullable Start own, @Nullable String except) {
        List<String> key = List.of(group, topic);
        if (!cluster.hasNameServers() || slow.getIfPresent(key) != null) {
            return CompletableFuture.completedFuture(List.of());
        }
        Queue<Start> received = new ConcurrentLinkedQueue<>();
        CompletableFuture<List<Start>> result = new CompletableFuture<>();
        Scheduler.Cancellation deadline = timer.schedule(TIMEOUT, () -> {
            slow.put(key, true);
            result.complete(List.copyOf(received));
        });
        CompletableFuture<?> unused = cluster.route(topic)
                .thenCompose(route -> CompletableFuture.allOf(masters(route, except).stream()
                        .map(master -> call(master, group, topic, own, received))
                        .toArray(CompletableFuture<?>[]::new)))
                .whenComplete((done, failure) -> {
                    deadline.cancel();
                    result.complete(List.copyOf(received));
                });
        return result;
    }

    private static List<String> masters(Optional<TopicRoute> route, @Nullable String except) {
        return route.stream()
                .flatMap(known -> known.brokers().stream())
                .filter(broker -> !broker.brokerName().equals(except))
                .map(broker -> broker.addresses().get(0L))
                .filter(Objects::nonNull)
                .toList();
    }

    private CompletableFuture<?> call(
            String master, String group, String topic, @Nullable Start own, Queue<Start> received) {
        long sentMillis = clock.wallMillis();
        ExchangeGroupStart request =
                new ExchangeGroupStart(group, topic, own == null ? null : momentOf(own, sentMillis));
        return cluster.callAsBroker(master, request, TIMEOUT.multipliedBy(2)).thenAccept(response -> {
            Moment theirs = momentIn(response);
            if (theirs != null) {
                received.add(Start.reported(theirs.millis(), theirs.ageMillis(), sentMillis));
            }
        });
    }

    /** Apache RocketMQ refuses the request. */
    private static @Nullable Moment momentIn(Command response) {
        return response.code() == ResponseCode.SUCCESS ? Moment.from(response.ext()) : null;
    }

    static Moment momentOf(Start start, long nowMillis) {
        return new Moment(start.millis(), Math.max(0, nowMillis - start.localMillis()));
    }
}
