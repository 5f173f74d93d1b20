package io.pharos.console.history;

import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.group.GetActivity;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The rates and the lag of all groups and topics over the last hours. It checks no rights. Thread-safe. */
public final class RateHistory {
    public static final Duration RETENTION = Duration.ofHours(6);

    /** Enough for 10,000 groups and topics that are never idle. */
    static final long MAX_BYTES = 72 << 20;

    private static final List<Measure> ALL = List.of(Measure.values());
    private static final List<Measure> PRODUCTION = List.of(Measure.PRODUCED);

    private final Clock clock;
    private final FrameRecorder recorder = new FrameRecorder();
    private final Frames frames;
    private List<Outcome> failures = List.of();

    /**
     * The figures of the interval that ends at a time. Lag and age are those at its end, or in a merged interval the highest.
     *
     * @param complete false if they lack a broker's part, and so may be too low
     */
    public record Point(
            long timeMillis,
            long durationMillis,
            boolean complete,
            float producedPerSecond,
            float deliveredPerSecond,
            float consumedPerSecond,
            float retriesPerSecond,
            float deadLettersPerSecond,
            long lag,
            long ageMillis) {}

    /** Takes at most a quarter of the heap. */
    public RateHistory(Clock clock) {
        this(clock, Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / 4));
    }

    RateHistory(Clock clock, long maxBytes) {
        this.clock = clock;
        frames = new Frames(maxBytes);
    }

    /** Adds the responses, which are by the name of their broker. */
    synchronized void add(Partial<Map<String, GetActivity.Answer>> sample) {
        failures = sample.failures();
        recorder.record(sample.value(), failures.isEmpty(), clock.monotonicNanos())
                .ifPresent(frames::add);
    }

    /** The sum over the cluster. In all results, the failures are those of the latest sample. */
    public Partial<List<Point>> ofCluster(Duration range) {
        return points(range, Map.of(FrameRecorder.CLUSTER, ALL));
    }

    /** A topic's production, and the sum of what all groups do in it. */
    public Partial<List<Point>> ofTopic(String topic, Duration range) {
        return points(range, select(recorder.topics, List.of(topic), ALL));
    }

    /** The sum of some groups, and of the production of some topics. It tells nothing of those topics' other groups. */
    public Partial<List<Point>> of(Collection<String> groups, Collection<String> topics, Duration range) {
        Map<Integer, List<Measure>> selection = select(recorder.groups, groups, ALL);
        selection.putAll(select(recorder.topics, topics, PRODUCTION));
        return points(range, selection);
    }

    private synchronized Map<Integer, List<Measure>> select(
            Map<String, Integer> ids, Collection<String> names, List<Measure> measures) {
        Map<Integer, List<Measure>> selection = new HashMap<>();
        names.stream().map(ids::get).filter(Objects::nonNull).forEach(id -> selection.put(id, measures));
        return selection;
    }

    private Partial<List<Point>> points(Duration range, Map<Integer, List<Measure>> selection) {
        int firstId = selection.keySet().stream().min(Integer::compare).orElse(Integer.MAX_VALUE);
        long nowNanos = clock.monotonicNanos();
        long nowMillis = clock.wallMillis();
        return frames().map(all -> all.stream()
                .filter(frame -> frame.nextId > firstId && nowNanos - frame.endNanos < range.toNanos())
                .map(frame ->
                        point(frame, nowMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos - frame.endNanos), selection))
                .toList());
    }

    private synchronized Partial<List<Frame>> frames() {
        return new Partial<>(frames.all(), failures);
    }

    private static Point point(Frame frame, long timeMillis, Map<Integer, List<Measure>> selection) {
        float[] row = new float[Measure.COUNT];
        selection.forEach((id, measures) -> frame.addTo(row, id, measures));
        return new Point(
                timeMillis,
                TimeUnit.NANOSECONDS.toMillis(frame.nanos()),
                frame.complete,
                row[Measure.PRODUCED.column()],
                row[Measure.DELIVERED.column()],
                row[Measure.CONSUMED.column()],
                row[Measure.RETRIES.column()],
                row[Measure.DEAD_LETTERS.column()],
                (long) row[Measure.LAG.column()],
                (long) row[Measure.AGE_MILLIS.column()]);
    }

    /** Whether a server has denied the latest sample. */
    public synchronized boolean isDenied() {
        return failures.stream().anyMatch(Outcome::isDenial);
    }

    synchronized long bytes() {
        return frames.bytes();
    }
}
