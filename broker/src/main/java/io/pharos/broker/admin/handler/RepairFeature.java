package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.operator;

import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.consume.order.OrderedQueues;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopFeature;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.retention.policy.Purger;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.ForgetTopic;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import io.pharos.store.QueueName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The requests by which operators purge a topic, skip a blocking message, and make a group forget a topic. */
public record RepairFeature(
        OrderedQueues queues,
        SqlFilters filters,
        Offsets offsets,
        Groups groups,
        Purger purger,
        ClientsFeature clients,
        ProgressFeature progress,
        PopFeature pops,
        OwedMessages owed)
        implements Feature {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public void contribute(Contributions broker) {
        Executor admin = broker.pool(Pool.ADMIN);
        broker.requests(
                        operator(PurgeTopic.SPEC, Action.DELETE).onTopic(PurgeTopic::topic),
                        operator(SkipMessage.SPEC, Action.UPDATE)
                                .on(SkipMessage::group, SkipMessage::topic)
                                // The dead letter lets the group read the message.
                                .topicsNeed(Action.SUB),
                        operator(ForgetTopic.SPEC, Action.UPDATE).on(ForgetTopic::group, ForgetTopic::topic))
                .on(admin, PurgeTopic.SPEC, Handler.answering(this::purge))
                .on(admin, SkipMessage.SPEC, Handler.answering(this::skip))
                .on(admin, ForgetTopic.SPEC, Handler.answering(this::forget));
    }

    private Reply purge(PurgeTopic request, Exchange exchange) {
        long begun = purger.store().begun(request.topic());
        List<PurgeTopic.Cut> cuts;
        try {
            cuts = purger.purge(request);
        } catch (IOException failure) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "topic not purged: " + failure.getMessage());
        }
        if (!request.dryRun()) {
            Audit.changed(
                    "topic purged",
                    request.topic(),
                    Who.of(exchange),
                    cuts.stream().map(PurgeTopic.Cut::from).toList().toString(),
                    cuts.stream().map(PurgeTopic.Cut::to).toList().toString());
            // A purged message is not delivered again, so it must not count as lag, or block an ordered pop.
            for (String group : offsets.groupsOf(request.topic())) {
                await(CompletableFuture.allOf(IntStream.range(0, cuts.size())
                        .mapToObj(queueId -> owed.finishBefore(
                                new GroupQueue(group, request.topic(), queueId),
                                cuts.get(queueId).to()))
                        .toArray(CompletableFuture<?>[]::new)));
            }
            clients.registry().groups().keySet().forEach(group -> freeOrderlyConsumers(group, request.topic(), cuts));
        }
        return Reply.ok(ExtFields.builder().put(PurgeTopic.BEGUN, begun).build(), PurgeTopic.encode(cuts));
    }

    /** An orderly consumer retries a message from its own buffer, so only a reset makes it drop a purged one. */
    private void freeOrderlyConsumers(String group, String topic, List<PurgeTopic.Cut> cuts) {
        if (!clients.locks().isAnyHeld(group)) {
            return;
        }
        SortedMap<Integer, Long> targets = new TreeMap<>();
        for (int queueId = 0; queueId < cuts.size(); queueId++) {
            OptionalLong offset = offsets.find(group, topic, queueId);
            PurgeTopic.Cut cut = cuts.get(queueId);
            // A consumer that is blocked on its first message may not have committed yet.
            boolean mayHoldPurged = offset.isPresent()
                    ? offset.getAsLong() < cut.to()
                    : offsets.findPulled(group, topic, queueId).orElse(0) > cut.from() && cut.from() < cut.to();
            if (mayHoldPurged) {
                targets.put(queueId, cut.to());
            }
        }
        if (!targets.isEmpty()) {
            offsets.reset(group, topic, targets);
            progress.notices().reset(group, topic, targets.keySet(), ResetNotices.BLOCKED_AFTER);
        }
    }

    MessageSkips skips() {
        return new MessageSkips(queues, filters, offsets, clients, progress, pops);
    }

    private Reply skip(SkipMessage request, Exchange exchange) {
        pops.service().publishOffsets();
        SkipMessage.Skipped skipped =
                skips().skip(request, exchange.connection().host());
        if (!request.dryRun()) {
            Audit.changed(
                    "message skipped",
                    request.group() + " of topic " + request.topic(),
                    Who.of(exchange),
                    "queue " + request.queueId() + " offset " + skipped.offset(),
                    "dead letter " + skipped.id());
        }
        return Reply.ok(skipped.toExt());
    }

    private Reply forget(ForgetTopic request, Exchange exchange) {
        String group = request.group();
        String topic = request.topic();
        if (topic.startsWith(Names.RETRY)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "a group cannot forget its retries; run 'pharos topic purge " + Quoted.bounded(topic) + "'");
        }
        // Lite consumers subscribe to their parent too, but do not use its offsets.
        LiteGroup lite = LiteGroup.of(groups.find(group));
        boolean readsOnlyLite = lite != null
                && lite.topic().equals(topic)
                && (offsets.of(group, topic).isEmpty() || progress.lag().hasLeft(group, topic));
        if ((clients.names().subscribed(group).contains(topic) && !readsOnlyLite)
                || pops.isPopping(group, topic)
                || isAssigned(group, topic)) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "group " + Quoted.bounded(group) + " still consumes topic " + Quoted.bounded(topic)
                            + "; stop those consumers, and wait until their popped messages are visible again");
        }
        if (!request.dryRun()) {
            SortedMap<Integer, Long> before = offsets.of(group, topic);
            for (String retries : owed.retryTopics().ofPops(group, topic)) {
                Reply unused = purge(new PurgeTopic(retries, PurgeTopic.ALL, false, List.of()), exchange);
                offsets.forget(group, retries);
            }
            offsets.forget(group, topic);
            Audit.changed(
                    "topic forgotten", group + " of topic " + topic, Who.of(exchange), before.toString(), "no offsets");
        }
        return Reply.OK;
    }

    /** A consumer that assigns itself queues names no topic in its heartbeats. Until it has pulled, it may read any. */
    private boolean isAssigned(String group, String topic) {
        ConsumerGroup online = clients.registry().group(group);
        if (online == null) {
            return false;
        }
        Map<Long, Set<QueueName>> pulled = clients.stuck().pulled().getOrDefault(group, Map.of());
        return online.members().stream()
                .filter(member -> !member.membership().isPushed()
                        && member.subscriptions().isEmpty())
                .map(member -> pulled.getOrDefault(member.connection().id(), Set.of()))
                .anyMatch(read -> read.isEmpty()
                        || read.stream().anyMatch(queue -> queue.topic().equals(topic)));
    }

    /** Waits for a change. Throws {@link RequestFailed} unless it is confirmed. */
    static void await(CompletionStage<?> change) {
        try {
            change.toCompletableFuture()
                    .copy()
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RequestFailed refusal
                    ? refusal
                    : new RequestFailed(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            "change not confirmed; it may still take effect: " + failure.getCause());
        }
    }
}
