package io.pharos.broker.consume.lane;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.protocol.internal.lane.LaneSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the deliveries of each lane since its creation, and those of a base group since it has lanes. A local file keeps them over a
 * restart, with a line {@code group delivered failures deadLetters} for each group. Thread-safe; blocks on disk I/O.
 */
final class LaneCounts {
    private static final Logger LOG = LoggerFactory.getLogger(LaneCounts.class);
    private static final long SAVE_NANOS = Duration.ofSeconds(10).toNanos();

    private final LaneDirectory directory;
    private final Statistics statistics;
    private final GenerationalFile file;
    private final Clock clock;

    /** Replaced as a whole. */
    private volatile Map<String, Counts> totals;

    // Guarded by this.
    private Map<String, Counts> sampled = Map.of();
    private Map<String, Counts> saved;
    private Map<String, LaneSettings> lanes = Map.of();
    private long savedNanos;

    record Counts(long delivered, long failures, long deadLetters) {
        static final Counts ZERO = new Counts(0, 0, 0);

        Counts plus(Counts more) {
            return new Counts(delivered + more.delivered, failures + more.failures, deadLetters + more.deadLetters);
        }

        /** The statistics fall when a topic is deleted. */
        Counts since(Counts before) {
            return new Counts(
                    Math.max(0, delivered - before.delivered),
                    Math.max(0, failures - before.failures),
                    Math.max(0, deadLetters - before.deadLetters));
        }
    }

    LaneCounts(LaneDirectory directory, Statistics statistics, Path path, Clock clock) {
        this.directory = directory;
        this.statistics = statistics;
        this.clock = clock;
        file = GenerationalFile.sealed(path, 2, FileOps.system());
        saved = load(file);
        totals = saved;
        savedNanos = clock.monotonicNanos();
    }

    /** Does not block. */
    boolean isEmpty() {
        return totals.isEmpty();
    }

    /** Follows the creation and deletion of lanes, and saves the counts periodically. */
    synchronized void maintain() {
        if (!lanes.equals(directory.all()) || clock.monotonicNanos() - savedNanos >= SAVE_NANOS) {
            save();
        }
    }

    /** By group. */
    synchronized Map<String, Counts> current() {
        lanes = directory.all();
        Map<String, Counts> now = new HashMap<>();
        lanes.forEach((lane, settings) -> List.of(lane, settings.base())
                .forEach(group ->
                        now.put(group, new Counts(0, statistics.failures().of(group), 0))));
        statistics.eachGroup((topic, group, messages, bytes) ->
                now.computeIfPresent(group, (same, sum) -> sum.plus(new Counts(messages, 0, 0))));
        statistics.eachDeadByTopic((topic, group, messages, bytes) ->
                now.computeIfPresent(group, (same, sum) -> sum.plus(new Counts(0, 0, messages))));
        Map<String, Counts> next = new TreeMap<>();
        now.forEach((group, sinceStart) -> {
            boolean isNewBase = !totals.containsKey(group) && !lanes.containsKey(group);
            next.put(
                    group,
                    isNewBase
                            ? Counts.ZERO
                            : totals.getOrDefault(group, Counts.ZERO)
                                    .plus(sinceStart.since(sampled.getOrDefault(group, Counts.ZERO))));
        });
        sampled = now;
        totals = next;
        return next;
    }

    /** Writes the file if the counts have changed. */
    synchronized void save() {
        savedNanos = clock.monotonicNanos();
        Map<String, Counts> now = current();
        if (now.equals(saved)) {
            return;
        }
        StringBuilder text = new StringBuilder();
        now.forEach((group, counts) ->
                text.append(group + " " + counts.delivered + " " + counts.failures + " " + counts.deadLetters + "\n"));
        try {
            file.write(text.toString().getBytes(UTF_8));
            saved = now;
        } catch (IOException failure) {
            LOG.warn("counts of lanes not persisted file=[{}] reason=[{}]", file.path(), failure.toString());
        }
    }

    private static Map<String, Counts> load(GenerationalFile file) {
        try {
            return new String(file.load().content().orElse(new byte[0]), UTF_8)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .filter(fields -> fields.length >= 4)
                    .collect(Collectors.toMap(
                            fields -> fields[0],
                            fields -> new Counts(
                                    Long.parseLong(fields[1]), Long.parseLong(fields[2]), Long.parseLong(fields[3])),
                            Counts::plus));
        } catch (IOException | NumberFormatException unreadable) {
            LOG.warn("counts of lanes start at 0 file=[{}] reason=[{}]", file.path(), unreadable.toString());
            return Map.of();
        }
    }
}
