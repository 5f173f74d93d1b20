package io.pharos.broker.consume.pull;

import static io.pharos.broker.core.request.RequestDescriptor.replica;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.position.EndLookups;
import io.pharos.broker.state.position.Start;
import io.pharos.broker.state.position.StartPeers;
import io.pharos.broker.state.position.Starts;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.group.ExchangeGroupStart;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Fixes where a group starts when its subscription arrives, on all broker groups of the topic. A gRPC client's settings arrive as a heartbeat too. */
public final class StartsFeature implements Feature {
    /** The topics whose subscribers have yet to be looked at. */
    private final Set<String> changedTopics = ConcurrentHashMap.newKeySet();

    private final Scheduler timer;
    private final Offsets offsets;
    private final Starts starts;
    private final Topics topics;
    private final Clients clients;
    private final StartExchange peers;
    private final Clock clock;

    public StartsFeature(
            FeatureContext context, Offsets offsets, Topics topics, Clients clients, ClusterClient cluster) {
        this.offsets = offsets;
        this.topics = topics;
        this.clients = clients;
        starts = offsets.positions().starts();
        clock = context.clock();
        timer = context.timer();
        peers = new StartExchange(cluster, context.config().get().get(BrokerKeys.BROKER_NAME), clock, context.timer());
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extend(StartPeers.class, peers);
        topics.onChange(topic -> {
            if (changedTopics.add(topic)) {
                timer.schedule(Duration.ZERO, this::recordEarlyStarts);
            }
        });
        broker.requests(replica(ExchangeGroupStart.SPEC, Action.UPDATE))
                .onEventLoop(ExchangeGroupStart.SPEC, Handler.answering((request, exchange) -> exchange(request)))
                .intercept(HeartBeat.SPEC.code(), this::heartbeat);
    }

    /** A push consumer's subscription may be older than its topic, also if that was deleted and created again. */
    private void recordEarlyStarts() {
        Set<String> changed = new HashSet<>(changedTopics);
        changedTopics.removeAll(changed);
        changed.removeIf(topic -> topic.startsWith(Names.RETRY) || topics.find(topic) == null);
        if (changed.isEmpty()) {
            return;
        }
        clients.groups().values().stream()
                .flatMap(group -> group.members().stream())
                .filter(member ->
                        member.membership().isPushed() && !member.membership().isBroadcasting())
                .forEach(member -> member.subscriptions().keySet().stream()
                        .filter(changed::contains)
                        .forEach(topic -> subscribed(member, topic, false)));
    }

    private Reply exchange(ExchangeGroupStart request) {
        long now = clock.wallMillis();
        ExchangeGroupStart.Moment offered = request.start();
        if (offered != null) {
            starts.offer(request.group(), request.topic(), Start.reported(offered.millis(), offered.ageMillis(), now));
        }
        Start known = starts.find(request.group(), request.topic());
        return known == null
                ? Reply.OK
                : Reply.ok(StartExchange.momentOf(known, now).toExt());
    }

    private CompletionStage<Reply> heartbeat(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        long arrivalMillis = clock.wallMillis();
        ByteBuffer encoded = ((HeartBeat) request).body().duplicate();
        CompletionStage<Reply> reply = handler.get();
        HeartBeatBody body = HeartBeatBody.decode(encoded, skipped -> {});
        for (String group : body.consumerGroups().keySet()) {
            Member member = clients.member(group, exchange.connection().id());
            if (member == null) {
                continue;
            }
            boolean isNew = member.subscribedMillis() >= arrivalMillis;
            if (!member.membership().isBroadcasting()) {
                member.subscriptions().keySet().stream()
                        .filter(topic -> !topic.startsWith(Names.RETRY))
                        .forEach(topic -> subscribed(member, topic, isNew));
            } else if (isNew) {
                EndLookups lookups = offsets.positions().endLookups();
                member.subscriptions()
                        .forEach((topic, subscription) ->
                                lookups.subscribed(exchange.connection().id(), topic, subscription.version()));
            }
        }
        return reply;
    }

    private void subscribed(Member client, String topic, boolean isNew) {
        Membership member = client.membership();
        boolean pops = "CONSUME_POP".equals(member.consumeType());
        if (topics.find(topic) == null || !offsets.replicated().isMaster()) {
            // A consumer that pulls sends its heartbeat to each master. A gRPC consumer may know only this broker.
            if (pops && isNew && starts.find(member.group(), topic) == null) {
                long now = clock.wallMillis();
                peers.announce(member.group(), topic, Start.reported(now, 0, now));
            }
        } else if (pops || member.isPushed()) {
            starts.subscribed(member.group(), topic, true);
        } else if (isNew) {
            starts.restarted(member.group(), topic);
        }
    }
}
