package io.pharos.bench.load;

import io.pharos.bench.process.ProcessCost;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Drives one server over a set of connections with one thread, and checks every response. Owned by one thread. */
public final class Generator implements AutoCloseable {
    private static final int OUTSTANDING_MASK = (1 << 16) - 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Selector selector = Selector.open();
    private final List<Link> links = new ArrayList<>();
    private final long[] sentNanos = new long[OUTSTANDING_MASK + 1];
    private final Histogram latency = new Histogram(Duration.ofMinutes(2).toNanos(), 3);
    private int opaque = Frame.FIRST_OPAQUE;
    private int inFlight;

    /** Supplies requests and checks their responses. */
    public interface Traffic {
        Frame next(Link link, int opaque);

        /** Throws if the response is wrong. */
        void check(Link link, int code, int opaque, byte[] bytes, int bodyAt, int bodyLength) throws IOException;
    }

    /**
     * One run.
     *
     * @param requests the number of completed requests
     * @param elapsedNanos the time from the first request to the last response
     * @param cpuNanos the CPU time of the generator's thread
     * @param latency a copy of this run's latencies, in nanoseconds
     */
    public record Run(long requests, long elapsedNanos, long cpuNanos, Histogram latency) {
        /** The rate, the latency and the CPU time for each of {@code count} units, which are requests or messages. */
        public Map<String, Double> figures(String unit, long count, ProcessCost.Spent server) {
            Map<String, Double> figures = new HashMap<>();
            figures.put("server CPU us/" + unit, server.workNanos() / 1e3 / count);
            figures.put("of it GC us/" + unit, server.collectorNanos() / 1e3 / count);
            figures.put("JIT us/" + unit, server.compilerNanos() / 1e3 / count);
            figures.put("generator CPU us/" + unit, cpuNanos / 1e3 / count);
            figures.put(unit + "s/s", count * 1e9 / elapsedNanos);
            figures.put("p50 us", latency.getValueAtPercentile(50) / 1e3);
            figures.put("p99 us", latency.getValueAtPercentile(99) / 1e3);
            figures.put("max us", latency.getMaxValue() / 1e3);
            return figures;
        }
    }

    public Generator(int port, int connections) throws IOException {
        for (int i = 0; i < connections; i++) {
            links.add(Link.connect(i, port, selector));
        }
    }

    /** Keeps {@code depth} requests in flight on each connection for the given time, then awaits the last responses. */
    public Run keepInFlight(int depth, Duration time, Traffic traffic) throws IOException {
        return keepInFlight(depth, time, Long.MAX_VALUE, traffic);
    }

    /** Keeps requests in flight until at least {@code limit} have completed. */
    public Run keepInFlight(int depth, long limit, Traffic traffic) throws IOException {
        return keepInFlight(depth, Duration.ofMinutes(5), limit, traffic);
    }

    private Run keepInFlight(int depth, Duration time, long limit, Traffic traffic) throws IOException {
        return run(time, traffic, limit, () -> {
            for (Link link : links) {
                for (int i = 0; i < depth; i++) {
                    send(link, traffic, System.nanoTime());
                }
                link.flush();
            }
            return false;
        });
    }

    /** Keeps a single request in flight, on each connection in turn, for the given time or number of requests. */
    public Run inTurns(Duration time, long limit, Traffic traffic) throws IOException {
        return run(time, traffic, limit, () -> {
            Link first = links.get(0);
            send(first, traffic, System.nanoTime());
            first.flush();
            return true;
        });
    }

    private interface Begin {
        boolean begin() throws IOException;
    }

    private Run run(Duration time, Traffic traffic, long limit, Begin begin) throws IOException {
        latency.reset();
        long cpu = ownCpu();
        long start = System.nanoTime();
        boolean rotate = begin.begin();
        long deadline = start + time.toNanos();
        long count = 0;
        Link.ResponseHandler sink = (link, code, responseOpaque, bytes, bodyAt, length) -> {
            traffic.check(link, code, responseOpaque, bytes, bodyAt, length);
            long now = System.nanoTime();
            latency.recordValue(now - sentNanos[responseOpaque & OUTSTANDING_MASK]);
            inFlight--;
            if (now < deadline && latency.getTotalCount() < limit) {
                Link next = rotate ? links.get((link.index() + 1) % links.size()) : link;
                send(next, traffic, now);
                if (rotate) {
                    next.flush();
                }
            }
        };
        while (inFlight > 0) {
            turn(sink, 1000);
            long before = count;
            count = latency.getTotalCount();
            if (before == count && System.nanoTime() - deadline > TIMEOUT.toNanos()) {
                throw new IOException(inFlight + " requests were not answered");
            }
        }
        return new Run(count, System.nanoTime() - start, ownCpu() - cpu, latency.copy());
    }

    private void send(Link link, Traffic traffic, long now) {
        opaque = opaque == 999_999_999 ? Frame.FIRST_OPAQUE : opaque + 1;
        // Build the frame first, so that the time for that does not count as server latency.
        Frame frame = traffic.next(link, opaque);
        sentNanos[opaque & OUTSTANDING_MASK] = frame.bytes().length > 10_000 ? System.nanoTime() : now;
        link.send(frame, opaque);
        inFlight++;
    }

    private void turn(Link.ResponseHandler sink, long timeoutMillis) throws IOException {
        selector.select(timeoutMillis);
        for (SelectionKey key : selector.selectedKeys()) {
            Link link = (Link) key.attachment();
            if (key.isReadable()) {
                link.receive(sink);
            }
            link.flush();
        }
        selector.selectedKeys().clear();
    }

    /**
     * Sends at a fixed rate whatever the server does; latency counts from the time when a request was due, so that a
     * stall shows in all requests that were due meanwhile.
     */
    public Run atRate(int perSecond, Duration time, Traffic traffic) throws IOException {
        latency.reset();
        long cpu = ownCpu();
        long start = System.nanoTime();
        long total = perSecond * time.toSeconds();
        long interval = 1_000_000_000L / perSecond;
        long sent = 0;
        Link.ResponseHandler sink = (link, code, responseOpaque, bytes, bodyAt, length) -> {
            traffic.check(link, code, responseOpaque, bytes, bodyAt, length);
            latency.recordValue(System.nanoTime() - sentNanos[responseOpaque & OUTSTANDING_MASK]);
            inFlight--;
        };
        while (sent < total || inFlight > 0) {
            long now = System.nanoTime();
            while (sent < total && start + sent * interval <= now && inFlight < OUTSTANDING_MASK) {
                Link link = links.get((int) (sent % links.size()));
                send(link, traffic, start + sent * interval);
                link.flush();
                sent++;
            }
            turn(sink, 1);
            if (now - start > time.plus(TIMEOUT).toNanos()) {
                throw new IOException(inFlight + " requests were not answered");
            }
        }
        return new Run(total, System.nanoTime() - start, ownCpu() - cpu, latency.copy());
    }

    private static long ownCpu() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void close() throws IOException {
        for (Link link : links) {
            link.close();
        }
        selector.close();
    }
}
