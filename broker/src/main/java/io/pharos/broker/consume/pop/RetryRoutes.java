package io.pharos.broker.consume.pop;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Creates a group's retry topic where its gRPC consumers pop. Apache RocketMQ's tools ask only the brokers in that topic's
 * route for the group's lag, and these consumers send their heartbeats only to the broker that they call. Thread-safe.
 */
final class RetryRoutes {
    private static final int MAX_ATTEMPTS = 10_000;

    private final Topics topics;
    private final Groups groups;
    private final Executor creating;

    /** The groups whose creation is running or has just failed. */
    private final Cache<String, Boolean> attempts;

    RetryRoutes(Topics topics, Groups groups, Executor creating, Clock clock) {
        this.topics = topics;
        this.groups = groups;
        this.creating = creating;
        attempts = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .expireAfterWrite(Duration.ofMinutes(1))
                .maximumSize(MAX_ATTEMPTS)
                .build();
    }

    /** Intercepts a pop. Its response does not depend on whether the creation succeeds. */
    CompletionStage<Reply> pop(Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        CompletionStage<Reply> reply = handler.get();
        String group = ((PopMessage) request).group();
        if (!isFromGrpc(exchange.command().ext())
                || topics.find(Names.RETRY + group) != null
                || attempts.asMap().putIfAbsent(group, true) != null) {
            return reply;
        }
        return reply.thenAcceptAsync(served -> create(group), creating)
                .handle((created, failure) -> reply)
                .thenCompose(same -> same);
    }

    /** Pharos's Java client names itself too, but asks for a bulk. */
    private static boolean isFromGrpc(ExtFields header) {
        return NamedPop.clientIdOf(header) != null && BulkPop.maxMessagesOf(header) == 0;
    }

    private void create(String name) {
        GroupConfig group = groups.find(name);
        if (group != null) {
            topics.createForRetry(Names.RETRY + name, group.retryQueueNums());
        }
        attempts.invalidate(name);
    }
}
