package io.pharos.admin.internal.message;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/**
 * Lists dead letters and resends them to their group's retry topic, so that no other group receives them again. The
 * offsets of {@link ResourceNames#RESEND_GROUP} mark what has been resent.
 */
public final class DeadLetters {

    private final AdminClient client;
    private final boolean allowsOtherGroups;

    public DeadLetters(AdminClient client) {
        this(client, false);
    }

    /** {@code allowsOtherGroups} is whether the dead letters of a lite group are resent although other groups receive them too. */
    public DeadLetters(AdminClient client, boolean allowsOtherGroups) {
        this.client = client;
        this.allowsOtherGroups = allowsOtherGroups;
    }

    /** A group's dead letters on one broker: those not yet resent, and all that are retained. */
    public record Count(String group, String broker, long pending, long stored) {}

    public Partial<List<Count>> counts() {
        return Survey.of(client, Scope.ALL, DeadLetters::countsOn)
                .map(all -> all.values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(Count::group))
                        .toList());
    }

    /** The oldest dead letters of a group that have not been resent. */
    public Partial<List<StoredMessage>> list(String group, int limit) {
        OldestMessages found = new OldestMessages(limit);
        ResourceNames.checkGroup(group);
        Survey.locate(client, Scope.ALL, "group", group, broker -> groupsOrAssumed(broker, group));
        return Survey.of(client, Scope.ALL, broker -> {
                    cursors(broker, group, false).forEach(cursor -> found.scan(broker, cursor, 0, Long.MAX_VALUE));
                    return broker;
                })
                .map(searched -> found.list());
    }

    /** A caller that may not list the groups cannot be told of a misspelt one. */
    private static Map<String, GroupConfig> groupsOrAssumed(BrokerClient broker, String group) {
        try {
            return broker.groups();
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
            return Map.of(group, GroupConfig.of(group));
        }
    }

    /** Throws, suggesting the nearest name, if no broker has the group. */
    public void requireGroup(String group) {
        ResourceNames.checkGroup(group);
        Survey.locate(client, Scope.ALL, "group", group, BrokerClient::groups);
    }

    /** Resends all pending dead letters. After an interruption, at most one batch is resent twice. */
    public List<Outcome> resendAll(String group) {
        requireGroup(group);
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.ADDITIVE,
                Survey.of(client, Scope.ALL, broker -> cursors(broker, group, false)),
                (broker, cursors) -> Step.of(() -> {
                    if (cursors.stream().noneMatch(QueueCursor::hasNext)) {
                        return "0 resent";
                    }
                    BrokerClient target = targetFor(broker, group);
                    String topic = topicFor(target, group);
                    return copyAll(
                                    broker,
                                    group,
                                    cursors,
                                    (record, markResent) ->
                                            verify(Resender.send(target, topic, record, 0, 0), record, markResent))
                            + " resent";
                })));
    }

    /** Moves a group's pending dead letters from a draining broker to another one, where they stay dead letters.  */
    public void moveAll(BrokerClient draining, String group) {
        BrokerClient target = targetFor(draining, group);
        copyAll(draining, group, cursors(draining, group, false), (record, markResent) -> {
            try {
                Resender.repeat(target, Names.DEAD_LETTERS + group, 0, record, Map.of())
                        .verifyDurable();
            } catch (AdminException failure) {
                markResent.accept(record.queueOffset());
                throw failure;
            }
        });
    }

    /** {@code copy} gets each letter, and the means to mark the letters before an offset as no longer pending. */
    private static long copyAll(
            BrokerClient broker,
            String group,
            List<QueueCursor> cursors,
            BiConsumer<MessageRecord, LongConsumer> copy) {
        broker.putGroup(GroupConfig.of(ResourceNames.RESEND_GROUP));
        long copied = 0;
        for (int queueId = 0; queueId < cursors.size(); queueId++) {
            QueueCursor cursor = cursors.get(queueId);
            int id = queueId;
            LongConsumer markResent =
                    offset -> broker.commit(ResourceNames.RESEND_GROUP, Names.DEAD_LETTERS + group, id, offset);
            while (cursor.hasNext()) {
                for (MessageRecord record : cursor.next()) {
                    copy.accept(record, markResent);
                    copied++;
                }
                markResent.accept(cursor.offset());
            }
        }
        return copied;
    }

    /** A copy that has become a dead letter replaces its original, so that the next run does not resend both. */
    private static void verify(Resender.Copy copy, MessageRecord original, LongConsumer markResent) {
        try {
            copy.verify();
        } catch (AdminException failure) {
            markResent.accept(original.queueOffset() + (copy.becameDeadLetter() ? 1 : 0));
            throw failure;
        }
    }

    /** Resends one dead letter, by unique key or offset id. It stays pending. */
    public Outcome resend(String group, String id) {
        requireGroup(group);
        Survey<Optional<MessageRecord>> matches = Survey.of(client, Scope.ALL, broker -> find(broker, group, id));
        for (Map.Entry<BrokerClient, Optional<MessageRecord>> match :
                matches.value().entrySet()) {
            if (match.getValue().isPresent()) {
                BrokerClient target = targetFor(match.getKey(), group);
                ChangeExecutor.require(ChangePlan.onServers(
                        client,
                        List.of(target.name()),
                        name -> Step.of(() -> {
                            Resender.send(
                                            target,
                                            topicFor(target, group),
                                            match.getValue().get(),
                                            0,
                                            0)
                                    .verify();
                            return "resent";
                        })));
                return new Outcome(match.getKey().name(), true, "1 resent");
            }
        }
        matches.requireComplete();
        throw AdminException.notFound("dead letter", id, List.of(), "see 'pharos dlq list " + group + "'");
    }

    /** A lite group reads no retry topic, so its dead letters go back to their names in the parent. */
    private String topicFor(BrokerClient target, String group) {
        Map<String, GroupConfig> groups = target.groups();
        LiteGroup lite = LiteGroup.of(groups.get(group));
        if (lite == null) {
            return Names.RETRY + group;
        }
        Set<String> others = new TreeSet<>();
        groups.forEach((name, config) -> {
            LiteGroup other = LiteGroup.of(config);
            if (other != null && other.topic().equals(lite.topic())) {
                others.add(name);
            }
        });
        target.offsets().entries().keySet().stream()
                .filter(reader -> reader.topic().equals(lite.topic()))
                .forEach(reader -> others.add(reader.group()));
        others.remove(group);
        if (!others.isEmpty() && !allowsOtherGroups) {
            throw AdminException.rejected("the dead letters of a lite group go back to topic " + lite.topic()
                    + ", so the groups " + String.join(", ", others) + " would receive them again; to accept that, run"
                    + " 'pharos dlq resend " + group + " --all-groups'");
        }
        return lite.topic();
    }

    /** The broker that holds the dead letters or, if it is being drained, another broker of the group. */
    private BrokerClient targetFor(BrokerClient holder, String group) {
        if (!new TopicRoutes(client).isWriteStopped(holder)) {
            return holder;
        }
        return Survey.locate(client, new Scope(holder.ref().cluster(), List.of()), "group", group, BrokerClient::groups)
                .value()
                .keySet()
                .stream()
                .filter(other -> !new TopicRoutes(client).isWriteStopped(other))
                .findFirst()
                .orElseThrow(() -> AdminException.rejected(
                        "writes are stopped on every broker of group " + group + "; see 'pharos doctor'"));
    }

    private Optional<MessageRecord> find(BrokerClient broker, String group, String id) {
        for (QueueCursor cursor : cursors(broker, group, true)) {
            while (cursor.hasNext()) {
                for (MessageRecord record : cursor.next()) {
                    if (TypedIds.of(record).contains(TypedIds.normalize(id))) {
                        return Optional.of(record);
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** One cursor for each queue, ending at its current end: a message that fails again is not resent in a loop. */
    List<QueueCursor> cursors(BrokerClient broker, String group, boolean includeResent) {
        String name = Names.DEAD_LETTERS + group;
        TopicConfig topic = new TopicRoutes(client).readableTopics(broker, name).get(name);
        if (topic == null) {
            return List.of();
        }
        if (!Permissions.canRead(topic.permission())) {
            // Older Apache RocketMQ brokers create it so.
            throw AdminException.rejected("topic " + name + " is not readable on " + broker.name()
                    + "; run 'pharos topic update " + name + " --permission rw', and then this command again");
        }
        List<QueueCursor> cursors = new ArrayList<>();
        for (QueueRange range : broker.ranges(topic)) {
            int queueId = cursors.size();
            long start = includeResent ? range.min() : resentUpTo(broker, name, queueId, range);
            cursors.add(new QueueCursor(broker, name, queueId, start, range.max()));
        }
        return cursors;
    }

    /** Asks for the one offset, because the table of all offsets needs a right on the cluster. */
    private static long resentUpTo(BrokerClient broker, String topic, int queueId, QueueRange range) {
        Command response = broker.call(
                new QueryConsumerOffset(ResourceNames.RESEND_GROUP, topic, queueId, false),
                ResponseCode.QUERY_NOT_FOUND);
        return response.code() == ResponseCode.SUCCESS
                ? OffsetTable.marker(
                        AdminClient.decode(broker.name(), response.ext(), QueryConsumerOffset.Answer::from)
                                .offset(),
                        range)
                : range.min();
    }

    private static List<Count> countsOn(BrokerClient broker) {
        OffsetTable offsets = broker.offsets();
        return broker.topics().values().stream()
                .filter(topic -> topic.name().startsWith(Names.DEAD_LETTERS))
                .map(topic -> count(broker, topic.name(), broker.ranges(topic), offsets))
                .toList();
    }

    /** Counts the messages in a dead-letter topic's queues. */
    public static Count count(BrokerClient broker, String topic, List<QueueRange> queues, OffsetTable offsets) {
        long pending = 0;
        long stored = 0;
        for (int queueId = 0; queueId < queues.size(); queueId++) {
            QueueRange range = queues.get(queueId);
            pending += range.countFrom(offsets.marker(ResourceNames.RESEND_GROUP, topic, queueId, range));
            stored += range.countFrom(0);
        }
        if (stored > 0) {
            // Only the broker knows the dropped ones. The tools' group has no offset, so it is owed all.
            stored = unconsumed(broker, ResourceNames.TOOLS_GROUP, topic).orElse(stored);
            pending = pending == 0
                    ? 0
                    : unconsumed(broker, ResourceNames.RESEND_GROUP, topic).orElse(pending);
        }
        return new Count(topic.substring(Names.DEAD_LETTERS.length()), broker.name(), pending, stored);
    }

    private static Optional<Long> unconsumed(BrokerClient broker, String group, String topic) {
        return broker.lag(group, topic)
                .map(queues ->
                        queues.stream().mapToLong(GetGroupLag.Queue::unconsumed).sum());
    }
}
