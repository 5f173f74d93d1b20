package io.pharos.admin.internal.migration;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Compares the queues of an Apache RocketMQ master with the copy of a slave that has caught up. */
final class DataCheck {
    private static final String TIMER_TOPIC = "rmq_sys_wheel_timer";
    private static final String TOPIC_TABLE = "topic table";

    /** Both brokers add a message to its queue shortly after they store it. */
    private static final Duration INDEX_LAG = Duration.ofSeconds(3);

    private static final int MAX_TIMERS_READ = 100_000;

    private final BrokerClient apache;
    private final PharosReplica pharos;
    private final Findings findings;
    private final Map<String, TopicConfig> topics;

    DataCheck(BrokerClient apache, PharosReplica pharos, Findings findings) {
        this.apache = apache;
        this.pharos = pharos;
        this.findings = findings;
        topics = apache.topics();
    }

    /** A master that is not {@code readable} had its old timers checked before it was paused. */
    void run(boolean readable) {
        findUnsupportedTopics();
        SortedSet<String> differing = new TreeSet<>(topics.keySet());
        Findings.add(
                findings.losses(),
                "topics whose queue offsets differ on the Pharos broker",
                apache.client().poller().until(INDEX_LAG, () -> retainDiffering(differing), Collection::isEmpty),
                "start it with an empty directory, or use 'pharos drain'");
        if (logStart(pharos.broker()) > logStart(apache)) {
            findMissingMessages(readable);
        }
    }

    private static long logStart(BrokerClient broker) {
        return Math.max(0, broker.runtime().stats().number("commitLogMinOffset"));
    }

    private void findUnsupportedTopics() {
        Findings.add(
                findings.losses(),
                "static topics, which Pharos does not support",
                apache.read(
                        new GetAllTopicConfig(TablePage.WHOLE),
                        body -> Json.read(TOPIC_TABLE, body, DataCheck::staticTopics)),
                "consume and delete them");
        Findings.add(
                findings.losses(),
                "compacted topics, which Pharos does not support",
                topicsWhere(topic -> "COMPACTION".equals(topic.attributes().get("cleanup.policy"))),
                "copy and delete them");
        Findings.add(
                findings.losses(),
                "parents of lite topics, whose names and progress are not copied",
                topicsWhere(LiteTopics::isParent),
                "consume their messages and delete the parents");
    }

    private List<String> topicsWhere(Predicate<TopicConfig> condition) {
        return topics.values().stream().filter(condition).map(TopicConfig::name).toList();
    }

    private static List<String> staticTopics(JsonParser json) throws IOException {
        List<String> names = new ArrayList<>();
        Json.object(TOPIC_TABLE, json, (member, value) -> {
            if (member.equals("topicQueueMappingDetailMap")) {
                Json.object(TOPIC_TABLE, value, (topic, mapping) -> {
                    names.add(topic);
                    mapping.skipChildren();
                });
            } else {
                value.skipChildren();
            }
        });
        return names;
    }

    /** Under load, each end of the copy must lie between the master's ends before and after. */
    private SortedSet<String> retainDiffering(SortedSet<String> names) {
        Map<String, List<QueueRange>> before = ranges(apache, names);
        var unused = pharos.status();
        Map<String, List<QueueRange>> copy = ranges(pharos.broker(), names);
        Map<String, List<QueueRange>> after = ranges(apache, names);
        names.removeIf(topic -> IntStream.range(0, queues(topic)).allMatch(queue -> {
            long end = range(copy, topic, queue).max();
            long masterEnd = range(after, topic, queue).max();
            // The switch empties a queue that only the copy has, because it belongs to a deleted topic.
            return masterEnd == 0 || (range(before, topic, queue).max() <= end && end <= masterEnd);
        }));
        return names;
    }

    private Map<String, List<QueueRange>> ranges(BrokerClient broker, Collection<String> names) {
        return broker.client().map(names, topic -> broker.ranges(topic, queues(topic)));
    }

    private int queues(String name) {
        TopicConfig topic = topics.get(name);
        return topic == null ? 1 : Math.max(topic.readQueues(), topic.writeQueues());
    }

    private static QueueRange range(Map<String, List<QueueRange>> ranges, String topic, int queueId) {
        return Objects.requireNonNull(ranges.get(topic)).get(queueId);
    }

    /** The copy starts later if the slave began with an Apache RocketMQ slave's store, or has a shorter retention. */
    private void findMissingMessages(boolean readable) {
        SortedSet<String> names = new TreeSet<>(topics.keySet());
        names.add(TIMER_TOPIC);
        Map<String, List<QueueRange>> theirs = ranges(apache, names);
        Map<String, List<QueueRange>> ours = ranges(pharos.broker(), names);
        Map<String, Long> unread = new TreeMap<>();
        OffsetTable offsets = apache.offsets();
        offsets.entries()
                .forEach((key, queues) -> queues.forEach((queue, offset) -> {
                    if (topics.containsKey(key.topic()) && queue >= 0 && queue < queues(key.topic())) {
                        QueueRange gap = gap(theirs, ours, key.topic(), queue);
                        unread.merge("for " + key.group() + " in " + key.topic(), gap.countFrom(offset), Long::sum);
                    }
                }));
        var runtime = apache.runtime();
        for (int queue = 0; topics.containsKey(DelayLevels.TOPIC) && queue < queues(DelayLevels.TOPIC); queue++) {
            long pending = gap(theirs, ours, DelayLevels.TOPIC, queue).countFrom(runtime.delayOffset(queue + 1));
            unread.merge("delayed", pending, Long::sum);
        }
        if (readable) {
            unread.put("timed", pendingTimers(gap(theirs, ours, TIMER_TOPIC, 0), runtime.nowMillis()));
        }
        String remedy = "start the Pharos broker with an empty directory to copy them";
        Findings.add(
                findings.losses(),
                "pending messages that are older than the Pharos broker's log",
                unread.entrySet().stream()
                        .filter(entry -> entry.getValue() > 0)
                        .map(entry -> entry.getValue() + " " + entry.getKey())
                        .toList(),
                remedy);
        findings.warnings().add("the Pharos broker's log lacks the master's oldest messages; " + remedy);
    }

    /** The offsets that only the master has. A queue of which the copy has no record ends at 0 there. */
    private static QueueRange gap(
            Map<String, List<QueueRange>> theirs, Map<String, List<QueueRange>> ours, String topic, int queueId) {
        QueueRange master = range(theirs, topic, queueId);
        QueueRange copy = range(ours, topic, queueId);
        return new QueueRange(master.min(), copy.max() == 0 ? master.max() : copy.min());
    }

    /** An upper bound: it includes recalled timers, and those that it does not read. */
    private long pendingTimers(QueueRange gap, long nowMillis) {
        long start = Math.max(gap.min(), gap.max() - MAX_TIMERS_READ);
        long count = start - gap.min();
        QueueCursor cursor = new QueueCursor(apache, TIMER_TOPIC, 0, start, gap.max());
        while (cursor.hasNext()) {
            for (MessageRecord timer : cursor.next()) {
                String due = MessageProperties.get(timer.properties(), MessageProperties.TIMER_DUE);
                count += due != null && Json.parse("timer", due) > nowMillis ? 1 : 0;
            }
        }
        return count;
    }
}
