package io.pharos.client.consumer;

import io.pharos.base.Clock;
import io.pharos.client.internal.Futures;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.internal.view.GroupPreview;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads a group's retry policy when a message fails, so a consumer without failures sends no request. Thread-safe. */
final class GroupPolicies {
    /** A consumer follows a change within this time. */
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(2).toNanos();

    /** No message is given up by a limit that the group may not have. */
    private static final RetryPolicy UNKNOWN = new RetryPolicy(Integer.MAX_VALUE, false, null);

    private final Clock clock;
    private final String group;
    private final Map<String, Reading> byBroker = new HashMap<>();

    private record Reading(CompletableFuture<RetryPolicy> policy, long startNanos) {}

    GroupPolicies(Clock clock, String group) {
        this.clock = clock;
        this.group = group;
    }

    /**
     * The policy on a broker. The future never fails: it has the last policy if the broker is unavailable, and the default if the
     * broker refuses the request, as Apache RocketMQ 4 does.
     *
     * @param broker sends a request to that broker
     */
    CompletableFuture<RetryPolicy> on(String brokerName, Function<Request, CompletableFuture<Command>> broker) {
        CompletableFuture<RetryPolicy> next = new CompletableFuture<>();
        RetryPolicy last;
        synchronized (this) {
            long now = clock.monotonicNanos();
            Reading known = byBroker.get(brokerName);
            if (known != null && (!known.policy.isDone() || now - known.startNanos < MAX_AGE_NANOS)) {
                return known.policy;
            }
            last = known == null ? UNKNOWN : known.policy.join();
            byBroker.put(brokerName, new Reading(next, now));
        }
        var unused = CompletableFuture.completedFuture(GroupPreview.of(group))
                .thenCompose(broker)
                .thenApply(response -> RetryPolicy.of(GroupConfig.decode(response.body())))
                .exceptionally(failure -> isTemporary(failure) ? last : RetryPolicy.DEFAULT)
                .thenAccept(next::complete);
        return next;
    }

    private static boolean isTemporary(Throwable failure) {
        return !(Futures.unwrap(failure) instanceof RequestFailed) && !FetchProblems.isLasting(Futures.typed(failure));
    }
}
