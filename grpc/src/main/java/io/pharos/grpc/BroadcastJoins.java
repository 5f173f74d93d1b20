package io.pharos.grpc;

import io.pharos.base.Scheduler;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.receive.ConsumedTopics;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.route.QueueData;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Tells every master of a topic that a client of a group with {@code pop.broadcast} is running, whether or not it receives. A
 * notification request that does not wait does that. Thread-safe.
 */
record BroadcastJoins(BrokerCore core, Brokers brokers) {
    static final Duration REFRESH_PERIOD = Duration.ofSeconds(20);

    /** Completes when the masters have the client's new topics, or are too slow. Those follow by the age in a later request. */
    CompletableFuture<?> subscribe(Caller caller, String group, List<String> topics) {
        if (!PopMode.of(core.group(group)).broadcast()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> joined = CompletableFuture.allOf(
                topics.stream().map(topic -> join(caller, group, topic, 0)).toArray(CompletableFuture<?>[]::new));
        Scheduler.Cancellation expiry =
                core.timer().schedule(Duration.ofMillis(NamedPop.JOIN_MILLIS), () -> joined.complete(null));
        return joined.handle((done, failure) -> {
            expiry.cancel();
            return null;
        });
    }

    void refresh(Caller caller, String group, ConsumedTopics topics) {
        if (PopMode.of(core.group(group)).broadcast()) {
            for (String topic : topics.namesWithAge()) {
                CompletableFuture<?> unused = join(caller, group, topic, topics.ageMillis(topic));
            }
        }
    }

    private CompletableFuture<?> join(Caller caller, String group, String topic, long ageMillis) {
        Request request =
                new NamedPop(new PopNotification(group, topic, -1, 0, 0, false, null), caller.clientId(), ageMillis);
        return brokers.recentRoute(topic)
                .thenCompose(route -> CompletableFuture.allOf(Stream.concat(
                                Stream.of(brokers.ownName()),
                                route.stream()
                                        .flatMap(known -> known.queues().stream())
                                        .map(QueueData::brokerName))
                        .distinct()
                        .map(name -> CompletableFuture.completedFuture(name)
                                .thenCompose(same -> brokers.call(caller, name, topic, request)))
                        .toArray(CompletableFuture<?>[]::new)));
    }
}
