package io.pharos.console.history;

import io.pharos.protocol.internal.group.GetActivity;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** One broker's counters at one time, by the ids of their subjects. They take 52 bytes for each. Immutable. */
final class Counters {
    private static final int WIDTH = 6;

    private final long run;
    private final long brokerMillis;
    private final int[] ids;
    private final long[] values;

    /** When the console has read them. */
    final long readNanos;

    Counters(GetActivity.Answer answer, SortedMap<Integer, GetActivity.Row> rows, long readNanos) {
        this.readNanos = readNanos;
        run = answer.run();
        brokerMillis = answer.monotonicMillis();
        ids = rows.keySet().stream().mapToInt(Integer::intValue).toArray();
        values = rows.values().stream()
                .flatMapToLong(row -> LongStream.of(
                        row.incarnation(),
                        row.produced(),
                        row.delivered(),
                        row.failures(),
                        row.deadLetters(),
                        row.finished()))
                .toArray();
    }

    IntStream ids() {
        return Arrays.stream(ids);
    }

    /** Whether a later response is from the same process. */
    boolean precedes(GetActivity.Answer later) {
        return later.run() == run && later.monotonicMillis() >= brokerMillis;
    }

    /** Whether a row of the same process belongs to a name that was deleted and created again. */
    boolean isRecreated(int id, GetActivity.Row later) {
        int index = Arrays.binarySearch(ids, id);
        return index >= 0 && values[index * WIDTH] != later.incarnation();
    }

    /** Adds the rates since these counters. Those of a new subject began at 0. */
    void addRates(float[] row, int id, GetActivity.Row later, long laterMillis) {
        int index = Arrays.binarySearch(ids, id);
        double seconds = Math.max(1, laterMillis - brokerMillis) / 1e3;
        long deadLetters = increase(index, 4, later.deadLetters());
        Measure.PRODUCED.addTo(row, increase(index, 1, later.produced()) / seconds);
        Measure.DELIVERED.addTo(row, increase(index, 2, later.delivered()) / seconds);
        Measure.CONSUMED.addTo(row, increase(index, 5, later.finished()) / seconds);
        Measure.RETRIES.addTo(row, Math.max(0, increase(index, 3, later.failures()) - deadLetters) / seconds);
        Measure.DEAD_LETTERS.addTo(row, deadLetters / seconds);
    }

    private long increase(int index, int column, long later) {
        return Math.max(0, later - (index < 0 ? 0 : values[index * WIDTH + column]));
    }
}
