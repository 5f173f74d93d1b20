package io.pharos.console.history;

import io.pharos.protocol.internal.group.GetActivity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the brokers' responses into frames. Each group and topic is a subject with an id. An id is never used again, so
 * that the next owner of a name does not see the figures of the deleted one. Not thread-safe.
 */
final class FrameRecorder {
    /** The subject that sums the production of all topics, and the other measures of all groups. */
    static final int CLUSTER = 0;

    final Map<String, Integer> groups = new HashMap<>();
    final Map<String, Integer> topics = new HashMap<>();

    private final Map<String, Counters> brokers = new HashMap<>();
    private int nextId = CLUSTER + 1;
    private long lastNanos;

    /** Empty if no broker has responded twice, because rates need that. */
    Optional<Frame> record(Map<String, GetActivity.Answer> answers, boolean hasAllBrokers, long nowNanos) {
        long startNanos = lastNanos;
        lastNanos = nowNanos;
        boolean hasRates = answers.keySet().stream().anyMatch(brokers::containsKey);
        boolean isComplete = hasAllBrokers;
        Map<String, Counters> before = new HashMap<>(brokers);
        answers.forEach(this::forgetRecreated);
        Map<Integer, float[]> rows = new HashMap<>();
        for (Map.Entry<String, GetActivity.Answer> broker : answers.entrySet()) {
            Counters earlier = comparable(broker.getKey(), broker.getValue());
            isComplete &= earlier != null && broker.getValue().complete();
            brokers.put(broker.getKey(), add(rows, broker.getValue(), earlier, nowNanos));
        }
        brokers.values().removeIf(counters -> nowNanos - counters.readNanos > RateHistory.RETENTION.toNanos());
        forgetDeleted(answers.keySet(), before);
        rows.put(CLUSTER, total(rows));
        return hasRates && nowNanos - startNanos > 0
                ? Optional.of(new Frame(startNanos, nowNanos, isComplete, nextId, rows))
                : Optional.empty();
    }

    private @Nullable Counters comparable(String broker, GetActivity.Answer answer) {
        Counters earlier = brokers.get(broker);
        return earlier != null && earlier.precedes(answer) ? earlier : null;
    }

    private void forgetRecreated(String broker, GetActivity.Answer answer) {
        Counters earlier = comparable(broker, answer);
        if (earlier != null) {
            forgetRecreated(groups, answer.groups(), earlier);
            forgetRecreated(topics, answer.topics(), earlier);
        }
    }

    private static void forgetRecreated(Map<String, Integer> ids, List<GetActivity.Row> rows, Counters earlier) {
        rows.forEach(row -> ids.computeIfPresent(row.name(), (name, id) -> earlier.isRecreated(id, row) ? null : id));
    }

    private Counters add(
            Map<Integer, float[]> rows, GetActivity.Answer answer, @Nullable Counters earlier, long nowNanos) {
        SortedMap<Integer, GetActivity.Row> byId = new TreeMap<>();
        answer.groups().forEach(row -> byId.put(groups.computeIfAbsent(row.name(), name -> nextId++), row));
        answer.topics().forEach(row -> byId.put(topics.computeIfAbsent(row.name(), name -> nextId++), row));
        byId.forEach((id, reported) -> {
            float[] row = rows.computeIfAbsent(id, absent -> new float[Measure.COUNT]);
            Measure.LAG.addTo(row, (double) reported.lag());
            Measure.AGE_MILLIS.addTo(row, (double) reported.ageMillis());
            if (earlier != null) {
                earlier.addRates(row, id, reported, answer.monotonicMillis());
            }
        });
        return new Counters(answer, byId, nowNanos);
    }

    /** A broker that is down keeps its names, unless the others have deleted them. */
    private void forgetDeleted(Set<String> responding, Map<String, Counters> before) {
        Set<Integer> kept = new HashSet<>();
        brokers.values().forEach(counters -> counters.ids().forEach(kept::add));
        before.keySet().retainAll(responding);
        before.values().forEach(counters -> counters.ids().forEach(kept::remove));
        brokers.forEach((broker, counters) -> {
            if (responding.contains(broker)) {
                counters.ids().forEach(kept::add);
            }
        });
        groups.values().retainAll(kept);
        topics.values().retainAll(kept);
    }

    private float[] total(Map<Integer, float[]> rows) {
        float[] total = new float[Measure.COUNT];
        for (Measure measure : Measure.values()) {
            for (int id : (measure == Measure.PRODUCED ? topics : groups).values()) {
                float[] row = rows.get(id);
                measure.addTo(total, row == null ? 0 : row[measure.column()]);
            }
        }
        return total;
    }
}
