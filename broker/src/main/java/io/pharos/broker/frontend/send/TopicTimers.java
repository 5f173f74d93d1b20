package io.pharos.broker.frontend.send;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.frontend.call.FrontEndCaller;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.ListPendingTimers;
import io.pharos.protocol.internal.timer.TimerListing;
import io.pharos.protocol.internal.timer.TimerNames;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** Cancels and lists the timers of a topic in all its broker groups. A call fails with the name of one that is down. Thread-safe. */
public record TopicTimers(BrokerCore core, Brokers brokers) {
    /** Completes with whether a timer of the name was pending. */
    public CompletableFuture<Boolean> cancel(FrontEndCaller caller, String topic, String name) {
        CancelTimer request = new CancelTimer(topic, name);
        return groupsOf(topic)
                .thenCompose(groups -> CancelTimer.inAll(
                        groups,
                        group -> call(caller, group, topic, request)
                                .thenApply(reply -> CancelTimer.Answer.from(reply.ext()))));
    }

    public CompletableFuture<TimerListing.Result> list(FrontEndCaller caller, TimerListing listing) {
        return groupsOf(listing.topic()).thenCompose(groups -> {
            Map<String, ListPendingTimers.Page> pages = new ConcurrentHashMap<>();
            return CompletableFuture.allOf(groups.stream()
                            .map(group -> call(caller, group, listing.topic(), listing.requestTo(group))
                                    .thenAccept(reply -> pages.put(group, ListPendingTimers.Page.decode(reply.body()))))
                            .toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> listing.merge(pages));
        });
    }

    private CompletableFuture<Set<String>> groupsOf(String topic) {
        if (!core.cluster().hasNameServers()) {
            return CompletableFuture.completedFuture(Set.of(brokers.ownName()));
        }
        return brokers.recentRoute(topic)
                .thenCompose(refreshed -> core.cluster().cachedRoute(topic))
                .thenApply(route -> {
                    boolean isHere = core.topic(topic) != null;
                    Set<String> groups = route.map(TimerNames::groupsOf)
                            .orElseThrow(() -> isHere
                                    ? new RequestFailed(
                                            ResponseCode.SERVICE_NOT_AVAILABLE,
                                            "topic[" + topic + "] has no route yet; try again")
                                    : new RequestFailed(
                                            ResponseCode.TOPIC_NOT_EXIST,
                                            "topic[" + topic + "] has no route; create it first"));
                    // After a restart, this broker serves before the name servers list it.
                    if (isHere) {
                        groups.add(brokers.ownName());
                    }
                    return groups;
                });
    }

    private CompletableFuture<Reply> call(FrontEndCaller caller, String group, String topic, Request request) {
        return brokers.call(caller, group, topic, request).exceptionally(failure -> {
            if (CallFailures.isOutage(failure)
                    || CallFailures.isRefusal(failure, ResponseCode.REQUEST_CODE_NOT_SUPPORTED)) {
                throw new RequestFailed(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "broker[" + group + "] may have timers, and is down or runs Apache RocketMQ: "
                                + CallFailures.causeOf(failure).getMessage());
            }
            throw new CompletionException(CallFailures.causeOf(failure));
        });
    }
}
