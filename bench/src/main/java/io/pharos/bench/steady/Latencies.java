package io.pharos.bench.steady;

import java.nio.ByteBuffer;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Records latencies in a load process, and turns them into figures in the benchmark's process. Thread-safe. */
final class Latencies {
    static final List<String> PERCENTILES = List.of("50", "90", "99", "99.9", "99.99");

    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SAME_STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Recorder recorder = new Recorder(TimeUnit.MINUTES.toNanos(10), 3);
    private final AtomicLong lastStallNanos = new AtomicLong(System.nanoTime());
    private final boolean printsStalls;

    /** With {@code printsStalls}, it prints the time of day of each stall, to compare with the logs of the server and its JVM. */
    Latencies(boolean printsStalls) {
        this.printsStalls = printsStalls;
    }

    void recordSince(long intendedNanos) {
        long now = System.nanoTime();
        long latency = now - intendedNanos;
        recorder.recordValue(latency);
        if (printsStalls && latency > STALL_NANOS && now - lastStallNanos.getAndSet(now) > SAME_STALL_NANOS) {
            System.err.println("stall of at least " + TimeUnit.NANOSECONDS.toMillis(latency) + " ms at "
                    + LocalTime.now(ZoneOffset.UTC));
        }
    }

    /** The latencies since the previous call, as one word. */
    String take() {
        Histogram histogram = recorder.getIntervalHistogram();
        ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        int length = histogram.encodeIntoCompressedByteBuffer(bytes);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
    }

    static Histogram parse(String taken) {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(taken)), 0);
        } catch (DataFormatException corrupt) {
            throw new IllegalArgumentException("not a histogram: " + taken, corrupt);
        }
    }

    static Map<String, Double> figures(String name, Histogram histogram) {
        Map<String, Double> figures = new HashMap<>();
        for (String percentile : PERCENTILES) {
            figures.put(
                    name + ": p" + percentile + " ms",
                    histogram.getValueAtPercentile(Double.parseDouble(percentile)) / 1e6);
        }
        figures.put(name + ": max ms", histogram.getMaxValue() / 1e6);
        return figures;
    }
}
