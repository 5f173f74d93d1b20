package io.pharos.broker.consume.pop;

import static io.pharos.broker.core.request.RequestDescriptor.query;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.Reconnections;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.state.group.GroupCheck;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Handler;
import io.pharos.store.StoreRefused;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Connects the attributes of {@link PopMode} to the broker: their checks, their report and their metrics. Thread-safe. */
record PopModes(StateLog log, Topics topics, Clients clients, Reconnections reconnections, Clock clock)
        implements PopClient.Members {
    void enter(Contributions broker, PopService service, BiPredicate<String, String> isPulled, Executor disk) {
        broker.extend(GroupCheck.class, (before, after) -> check(after, service));
        KeyReports reports = service.keyReports();
        // A key is part of a message, so it takes the same right to the topic as a query of messages.
        broker.requests(query(GetBlockedKeys.SPEC).on(GetBlockedKeys::group, GetBlockedKeys::topic))
                .on(
                        disk,
                        GetBlockedKeys.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(reports.describe(request, isPulled.test(request.group(), request.topic()))
                                        .encode())));
        broker.metrics(metrics -> {
            metrics.server()
                    .gauge(
                            "pharos_key_waiting_messages",
                            "Messages that are known to wait for their key's turn.",
                            reports::waitingMessages);
            metrics.server()
                    .gauge(
                            "pharos_key_full_indexes",
                            "Subscriptions in which keys wait for others, for lack of memory.",
                            reports::fullIndexes);
            metrics.server()
                    .gauge(
                            "pharos_broadcast_instances",
                            "Subscriptions of clients that receive a broadcast by pop.",
                            reports::broadcastInstances);
        });
    }

    private void check(GroupConfig group, PopService service) {
        PopMode mode = PopMode.of(group);
        if (mode.hasKeys()) {
            topics.all().keySet().stream()
                    .filter(topic -> service.isPopping(group.name(), topic))
                    .forEach(topic -> checkKeysApply(group, topic));
        }
        if (mode.hasKeys() || mode.broadcast()) {
            requireLevel();
        }
    }

    /** The first use of these attributes raises the feature level. */
    void requireLevel() {
        try {
            log.requireLevel(PopMode.FEATURE_LEVEL);
        } catch (StoreRefused refused) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    PopMode.MAX_INFLIGHT + " and " + PopMode.BROADCAST + " cannot be used: " + refused.getMessage());
        }
    }

    void checkKeysApply(GroupConfig group, String name) {
        TopicConfig topic = topics.find(name);
        if (topic != null) {
            Conflict.inTopic(group, topic).ifPresent(conflict -> {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "group[" + group.name() + "] in topic[" + name + "]: " + conflict.text());
            });
        }
    }

    /** Apache RocketMQ's push consumer in pop mode. */
    @Override
    public @Nullable PopClient find(String group, Connection connection) {
        ConsumerGroup online = clients.group(group);
        if (online == null) {
            return null;
        }
        for (Member member : online.members()) {
            if (member.connection().id() == connection.id()) {
                long age = clock.wallMillis() - reconnections.subscribedMillis(online, member);
                return new PopClient(member.clientId(), Math.max(NamedPop.JUST_SUBSCRIBED, age));
            }
        }
        return null;
    }

    @Override
    public boolean isPushConsumer(String group, Connection connection) {
        Member member = clients.member(group, connection.id());
        return member != null && member.membership().isPushed();
    }
}
