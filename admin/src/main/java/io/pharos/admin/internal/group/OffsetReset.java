package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ChangePlan;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.cluster.Survey;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A planned reset of a group's offsets in one topic, which can be previewed before it is applied. */
public final class OffsetReset {
    private static final int ALL_QUEUES = -1;
    private static final long LATEST = -1;

    /** The time may come from a host whose clock is ahead of this one. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    private final String group;
    private final String topic;
    private final @Nullable Instant time;
    private final @Nullable OneQueue only;
    private final Survey<List<Move>> moves;
    private final boolean hasTimeToLive;

    /**
     * The change in one queue.
     *
     * @param from null if the group has no offset there
     * @param redelivered messages that the group receives again
     * @param skipped messages that the group never receives
     */
    public record Move(String broker, int queueId, @Nullable Long from, long to, long redelivered, long skipped) {}

    /** Limits a reset to one queue of one broker. {@code offset} is its target; null to reset by time. */
    public record OneQueue(int queueId, @Nullable Long offset) {}

    /** Plans a reset of all queues. */
    public OffsetReset(AdminClient client, Scope scope, String group, String topic, @Nullable Instant time) {
        this(client, scope, group, topic, time, null);
    }

    /**
     * Plans a reset without changing anything. Throws unless every server responds.
     *
     * @param time the group resumes at the first message stored at or after it; null for the end of each queue
     * @param only null for all queues, including the removed ones that have messages
     */
    public OffsetReset(
            AdminClient client,
            Scope scope,
            String group,
            String topic,
            @Nullable Instant time,
            @Nullable OneQueue only) {
        this.only = only;

        this.group = group;
        this.topic = topic;
        this.time = time;
        ResourceNames.checkTopic(topic);
        if (time != null) {
            requirePast(time, client.clock());
        }
        if (new GroupAdmin(client).describe(scope, group).value().broadcasting()) {
            throw AdminException.rejected("group " + group + " is broadcasting: its members keep their own offsets");
        }
        Survey<TopicConfig> found = new TopicAdmin(client).locate(scope, topic);
        ChangeExecutor.check(ChangePlan.Kind.DESTRUCTIVE, found);
        if (only != null) {
            checkOneQueue(Scope.requireOne(found.value().keySet()));
        }
        this.moves = found.then(this::plan);
        hasTimeToLive = found.value().values().stream().anyMatch(config -> TimeToLive.millisOf(config) > 0);
    }

    /** Whether some of the messages that a {@link Move} counts as redelivered may have expired. */
    public boolean hasTimeToLive() {
        return hasTimeToLive;
    }

    private void checkOneQueue(BrokerClient broker) {
        if (!resetsOnServer(broker) && broker.members(group).isPresent()) {
            throw AdminException.rejected("broker " + broker
                    + " can reset online consumers only in all queues; stop the consumers of " + group + " first");
        }
    }

    /** Refuses a reset to the future, which would skip all messages. */
    public static void requirePast(Instant time, Clock clock) {
        if (time.isAfter(Instant.ofEpochMilli(clock.wallMillis()).plus(MAX_CLOCK_SKEW))) {
            throw AdminException.invalid("the time " + time + " is in the future, so the reset would skip all messages;"
                    + " check its time zone, or reset to latest");
        }
    }

    public List<Move> preview() {
        return moves.value().values().stream().flatMap(List::stream).toList();
    }

    public List<Outcome> apply() {
        return execute(moves);
    }

    /**
     * Applies the reset, but skips no message that an earlier preview did not count.
     *
     * @param previewed for each broker, the new offsets of that preview in its order
     * @throws AdminException before any change, if messages would be skipped in a queue that the preview lacks
     */
    public List<Outcome> applyWithin(Map<String, List<Long>> previewed) {
        Map<BrokerClient, List<Move>> limited = new LinkedHashMap<>();
        moves.value()
                .forEach((broker, planned) -> limited.put(
                        broker,
                        IntStream.range(0, planned.size())
                                .mapToObj(index -> limit(
                                        planned.get(index), index, previewed.getOrDefault(broker.name(), List.of())))
                                .toList()));
        return execute(moves.with(limited));
    }

    private List<Outcome> execute(Survey<List<Move>> planned) {
        return ChangeExecutor.run(ChangePlan.of(
                ChangePlan.Kind.DESTRUCTIVE, planned, (broker, queues) -> Step.of(() -> applyTo(broker, queues))));
    }

    private static Move limit(Move move, int index, List<Long> previewed) {
        if (move.skipped() == 0) {
            return move;
        }
        if (index >= previewed.size()) {
            throw AdminException.rejected("the preview lacks queue " + move.queueId() + " of " + move.broker()
                    + ", where the reset would skip " + move.skipped() + " messages; check the new preview");
        }
        long start = move.to() - move.skipped();
        long to = Math.max(start, Math.min(move.to(), previewed.get(index)));
        return new Move(move.broker(), move.queueId(), move.from(), to, 0, to - start);
    }

    /** The ranges of the queues that consumers can read, by id. */
    private SortedMap<Integer, QueueRange> readableQueues(BrokerClient broker, TopicConfig config) {
        SortedMap<Integer, QueueRange> queues = new TreeMap<>();
        List<QueueRange> configured = broker.ranges(config);
        IntStream.range(0, config.readQueues()).forEach(queueId -> queues.put(queueId, configured.get(queueId)));
        broker.lag(group, topic).orElse(List.of()).stream()
                .filter(queue -> queue.max() > 0)
                .forEach(queue -> queues.putIfAbsent(queue.queueId(), new QueueRange(queue.min(), queue.max())));
        if (only != null && !queues.containsKey(only.queueId)) {
            throw AdminException.invalid("topic " + topic + " has no queue " + only.queueId + " on " + broker
                    + "; see 'pharos topic describe " + topic + "'");
        }
        return only == null ? queues : queues.subMap(only.queueId, only.queueId + 1);
    }

    private long target(BrokerClient broker, int queueId, QueueRange range) {
        Long offset = only == null ? null : only.offset;
        if (offset == null) {
            return time == null ? range.max() : firstOffsetAt(broker, queueId, range, time);
        }
        if (offset < range.min() || offset > range.max()) {
            throw AdminException.invalid("offset " + offset + " is not in queue " + queueId + "; choose one from "
                    + range.min() + " to " + range.max());
        }
        return offset;
    }

    private List<Move> plan(BrokerClient broker, TopicConfig config) {
        OffsetTable offsets = broker.offsets();
        List<Move> planned = new ArrayList<>();
        for (Map.Entry<Integer, QueueRange> queue :
                readableQueues(broker, config).entrySet()) {
            int queueId = queue.getKey();
            QueueRange range = queue.getValue();
            long from = offsets.get(group, topic, queueId);
            long to = target(broker, queueId, range);
            long distance = to - Math.max(from, range.min());
            planned.add(new Move(
                    broker.name(), queueId, from < 0 ? null : from, to, Math.max(0, -distance), Math.max(0, distance)));
        }
        return planned;
    }

    private long firstOffsetAt(BrokerClient broker, int queueId, QueueRange range, Instant start) {
        if (!start.isAfter(Instant.EPOCH)) {
            return range.min();
        }
        try {
            return scanFor(broker, queueId, range, start);
        } catch (AdminException refused) {
            if (!refused.isMissingRight()) {
                throw refused;
            }
            // A reset needs no right to read messages, and a broker that has users searches exactly.
            return Math.max(range.min(), Math.min(range.max(), broker.offsetAt(topic, queueId, start)));
        }
    }

    /** Apache RocketMQ 4.9 returns the nearest message, which may be an earlier one, so the result is refined here. */
    private long scanFor(BrokerClient broker, int queueId, QueueRange range, Instant start) {
        QueueCursor cursor = new QueueCursor(
                broker, topic, queueId, broker.offsetAt(topic, queueId, start.minusMillis(1)), range.max());
        while (cursor.hasNext()) {
            for (MessageRecord record : cursor.next()) {
                if (record.storeMillis() >= start.toEpochMilli()) {
                    return record.queueOffset();
                }
            }
        }
        return range.max();
    }

    private String applyTo(BrokerClient broker, List<Move> planned) {
        if (!broker.groupsFor(group).containsKey(group)) {
            broker.putGroup(GroupConfig.of(group));
        }
        long millis = time == null ? LATEST : time.toEpochMilli();
        if (resetsOnServer(broker)) {
            planned.forEach(move ->
                    broker.call(new InvokeBrokerToResetOffset(group, topic, move.queueId(), move.to(), millis, true)));
        } else if (broker.members(group).isEmpty()) {
            planned.forEach(move -> broker.commit(group, topic, move.queueId(), move.to()));
        } else if (only != null) {
            throw AdminException.rejected("a consumer of " + group + " has started; stop it first");
        } else {
            broker.call(new InvokeBrokerToResetOffset(group, topic, ALL_QUEUES, null, millis, true));
            return "reset sent to the online consumers";
        }
        return planned.size() + " queues reset";
    }

    /** Apache RocketMQ 4.9 can only forward a reset, by time, to online consumers. */
    private static boolean resetsOnServer(BrokerClient broker) {
        KeyValues config = broker.config();
        String key = "useServerSideResetOffset";
        return config.has(key)
                ? config.isTrue(key)
                : broker.runtime().stats().get("brokerVersionDesc", version -> !version.startsWith("V4"));
    }
}
