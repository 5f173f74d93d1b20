package io.pharos.console.history;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The measures of all subjects during one interval of the monotonic clock. An idle subject takes no memory. Immutable. */
final class Frame {
    private static final int BYTES_PER_ROW = Integer.BYTES + Measure.COUNT * Float.BYTES;
    private static final int OVERHEAD_BYTES = 100;

    final long startNanos;
    final long endNanos;

    /** False if the figures lack a broker's part. */
    final boolean complete;

    /** Subjects with this id or a higher one appeared later. */
    final int nextId;

    private final int[] ids;
    private final float[] values;

    Frame(long startNanos, long endNanos, boolean complete, int nextId, Map<Integer, float[]> rows) {
        this.startNanos = startNanos;
        this.endNanos = endNanos;
        this.complete = complete;
        this.nextId = nextId;
        ids = rows.entrySet().stream()
                .filter(row -> IntStream.range(0, Measure.COUNT).anyMatch(column -> row.getValue()[column] != 0))
                .mapToInt(Map.Entry::getKey)
                .sorted()
                .toArray();
        values = new float[ids.length * Measure.COUNT];
        rows.forEach((id, row) -> {
            int index = Arrays.binarySearch(ids, id);
            if (index >= 0) {
                System.arraycopy(row, 0, values, index * Measure.COUNT, Measure.COUNT);
            }
        });
    }

    /** One frame for consecutive ones. */
    static Frame merge(List<Frame> frames) {
        double totalNanos = frames.stream().mapToLong(Frame::nanos).sum();
        Measure[] measures = Measure.values();
        Map<Integer, float[]> rows = new HashMap<>();
        for (Frame frame : frames) {
            for (int index = 0; index < frame.ids.length; index++) {
                float[] row = rows.computeIfAbsent(frame.ids[index], id -> new float[Measure.COUNT]);
                for (Measure measure : measures) {
                    int column = measure.column();
                    float value = frame.values[index * Measure.COUNT + column];
                    row[column] = measure.isRate()
                            ? row[column] + (float) (value * (frame.nanos() / totalNanos))
                            : Math.max(row[column], value);
                }
            }
        }
        Frame last = frames.getLast();
        return new Frame(
                frames.get(0).startNanos,
                last.endNanos,
                frames.stream().allMatch(frame -> frame.complete),
                last.nextId,
                rows);
    }

    /** Adds some measures of a subject to a row. */
    void addTo(float[] row, int id, List<Measure> measures) {
        int index = Arrays.binarySearch(ids, id);
        if (index >= 0) {
            measures.forEach(measure -> measure.addTo(row, values[index * Measure.COUNT + measure.column()]));
        }
    }

    long nanos() {
        return endNanos - startNanos;
    }

    long bytes() {
        return OVERHEAD_BYTES + (long) ids.length * BYTES_PER_ROW;
    }
}
