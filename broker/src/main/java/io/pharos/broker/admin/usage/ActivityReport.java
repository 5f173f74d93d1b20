package io.pharos.broker.admin.usage;

import io.pharos.base.Clock;
import io.pharos.broker.client.stats.FailureCounts;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.LagAges;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.internal.group.GetActivity;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to {@link GetActivity} in one pass over the groups, as a scrape of the metrics does. Thread-safe; may
 * read from disk.
 *
 * @param liteLag the latest measurement, by parent topic
 */
record ActivityReport(
        long run,
        Topics topics,
        Groups groups,
        Statistics statistics,
        GroupLag lag,
        LagAges ages,
        Supplier<Map<String, ListLiteTopics.Listing>> liteLag,
        FinishedCounts finished,
        Clock clock) {
    private static final class Sums {
        long produced;
        long delivered;
        long finished;
        long deadLetters;
        long lag;
        long ageMillis;

        GetActivity.Row row(String name, FailureCounts.Counter failures) {
            return new GetActivity.Row(
                    name,
                    failures.incarnation(),
                    produced,
                    delivered,
                    failures.count().sum(),
                    deadLetters,
                    lag,
                    ageMillis,
                    finished);
        }
    }

    private record Tables(Map<String, Sums> groups, Map<String, Sums> topics) {
        /** What a system group does counts for no topic either. */
        void update(@Nullable String group, String topic, Consumer<Sums> change) {
            Sums ofGroup = groups.get(group);
            if (ofGroup != null) {
                change.accept(ofGroup);
                updateTopic(topic, change);
            }
        }

        void updateTopic(String topic, Consumer<Sums> change) {
            Sums ofTopic = topics.get(topic);
            if (ofTopic != null) {
                change.accept(ofTopic);
            }
        }
    }

    GetActivity.Answer read() {
        synchronized (finished) {
            try {
                return measure();
            } finally {
                finished.endReport();
            }
        }
    }

    private GetActivity.Answer measure() {
        Tables tables = new Tables(new HashMap<>(), new HashMap<>());
        groups.all().keySet().stream()
                .filter(group -> !groups.isSystem(group))
                .forEach(group -> tables.groups.put(group, new Sums()));
        topics.all().keySet().stream()
                .filter(topic -> !topics.isSystem(topic)
                        && !topic.startsWith(Names.RETRY)
                        && !topic.startsWith(Names.DEAD_LETTERS))
                .forEach(topic -> tables.topics.put(topic, new Sums()));
        boolean isComplete = addLag(tables);
        long nanos = clock.monotonicNanos();
        addCounters(tables);
        FailureCounts failures = statistics.failures();
        return new GetActivity.Answer(
                run,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                isComplete,
                tables.groups.entrySet().stream()
                        .map(group -> group.getValue().row(group.getKey(), failures.ofGroup(group.getKey())))
                        .toList(),
                tables.topics.entrySet().stream()
                        .map(topic -> topic.getValue().row(topic.getKey(), failures.ofTopic(topic.getKey())))
                        .toList());
    }

    private void addCounters(Tables tables) {
        statistics
                .incoming()
                .series()
                .forEach(series -> tables.updateTopic(
                        series.topic(), sums -> sums.produced += series.sizes().messages()));
        statistics.eachGroup((topic, group, messages, bytes) -> {
            // A message that goes to a retry topic counts once, in its own topic.
            long done = group == null || topic.startsWith(Names.RETRY) ? 0 : finished.finished(group, topic, messages);
            tables.update(group, topic, sums -> {
                sums.delivered += messages;
                sums.finished += done;
            });
        });
        statistics.eachDeadByTopic(
                (topic, group, messages, bytes) -> tables.update(group, topic, sums -> sums.deadLetters += messages));
    }

    private boolean addLag(Tables tables) {
        long began = clock.monotonicNanos();
        boolean isComplete = true;
        for (String group : tables.groups.keySet()) {
            for (String topic : lag.topicsOf(group)) {
                TopicConfig config = topics.find(topic);
                if (config != null) {
                    isComplete &= ages.mayMeasure(config, began) && addLag(tables, group, topic);
                }
            }
        }
        liteLag.get()
                .forEach((topic, totals) -> totals.groups()
                        .forEach(group -> tables.update(group.group(), topic, sums -> sums.lag += group.lag())));
        return isComplete;
    }

    private boolean addLag(Tables tables, String group, String topic) {
        List<GetGroupLag.Queue> queues;
        try {
            queues = lag.of(group, topic);
        } catch (UncheckedIOException unreadable) {
            return false;
        }
        long unconsumed = queues.stream()
                .filter(queue -> queue.state() == GetGroupLag.State.OWED)
                .mapToLong(GetGroupLag.Queue::unconsumed)
                .sum();
        if (queues.stream().anyMatch(queue -> queue.state() == GetGroupLag.State.OWED)) {
            long stored = queues.stream().mapToLong(GetGroupLag.Queue::max).sum();
            finished.measured(group, topic, stored - unconsumed, unconsumed);
        }
        long ageMillis = unconsumed == 0 ? 0 : ages.oldestMillis(queues);
        tables.update(group, topic, sums -> {
            sums.lag += unconsumed;
            sums.ageMillis = Math.max(sums.ageMillis, ageMillis);
        });
        return true;
    }
}
