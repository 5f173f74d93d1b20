package io.pharos.bench;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Consumers in groups of ten, each with its own connection, that record their rebalance notifications. Owned by one
 * thread.
 */
final class ConsumerPool implements AutoCloseable {
    private static final int MEMBERS = 10;
    private static final int PER_ADDRESS = 250;
    private static final int NOTICE = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** After this time without a notification, no more are expected. */
    private static final Duration QUIET = Duration.ofSeconds(3);

    /** Lets the notifications about the consumers of the previous run finish. */
    private static final Duration REST = Duration.ofSeconds(1);

    /** A member should get at most one notification in this window: 200 ms minus an allowance for jitter. */
    private static final Duration WINDOW = Duration.ofMillis(190);

    /** The interval between two disconnects. */
    private static final Duration PACE = Duration.ofMillis(5);

    private final Selector selector = Selector.open();
    private final List<Link> links = new ArrayList<>();
    private final List<Frame> heartbeats = new ArrayList<>();
    private final int groups;
    private final List<List<Long>> noticesOf = new ArrayList<>();
    private final Histogram latency = new Histogram(Duration.ofMinutes(2).toNanos(), 3);
    private final long[] sentNanos;
    private long notices;
    private long responses;
    private long lastNanos;

    /** For each group, the time of the last disconnect; 0 while no notification is expected. */
    private final long[] leftNanos;

    /** For each member, the time of the last disconnect that it was notified of. */
    private final long[] notifiedOf;

    /**
     * The result of joining all consumers.
     *
     * @param nanos the time from the first heartbeat to the last notification
     * @param notices the total number of notifications
     * @param max the maximum number of notifications to one member within {@link #WINDOW}
     * @param unnotified the members that got no notification although others joined after them
     */
    record Joined(long nanos, long notices, long max, long unnotified) {}

    /**
     * The result of disconnecting some consumers.
     *
     * @param latency the time from each close to the notification of each remaining member, in nanoseconds
     * @param missing the notifications that never arrived
     */
    record Left(Histogram latency, long missing) {}

    /** Connects all consumers without sending a heartbeat. */
    ConsumerPool(int port, int groups, String topic) throws IOException {
        this.groups = groups;
        int size = groups * MEMBERS;
        sentNanos = new long[size];
        leftNanos = new long[groups];
        notifiedOf = new long[size];
        String run = Long.toString(System.nanoTime(), Character.MAX_RADIX);
        for (int i = 0; i < size; i++) {
            noticesOf.add(new ArrayList<>());
            links.add(Link.begin(i, "127.3.0." + (1 + i / PER_ADDRESS), port, selector));
            heartbeats.add(ClientFrames.heartbeat("127.0.0.1@" + i + "#" + run, "bench-group-" + i % groups, topic));
        }
        int[] open = {0};
        long start = System.nanoTime();
        while (open[0] < size) {
            selector.select(100);
            for (SelectionKey key : selector.selectedKeys()) {
                open[0] += key.isConnectable() && ((Link) key.attachment()).finishConnect() ? 1 : 0;
            }
            selector.selectedKeys().clear();
            checkTimeout(start);
        }
    }

    int size() {
        return links.size();
    }

    /** Each sends its first heartbeat, all at the same time. */
    Joined join() throws IOException {
        for (long until = System.nanoTime() + REST.toNanos(); System.nanoTime() < until; ) {
            turn();
        }
        long start = System.nanoTime();
        lastNanos = start;
        for (Link link : links) {
            beat(link);
        }
        while (responses < links.size() || System.nanoTime() - lastNanos < QUIET.toNanos()) {
            turn();
            checkTimeout(start);
        }
        long unnotified = 0;
        for (int group = 0; group < groups; group++) {
            int withoutNotice = 0;
            for (int i = group; i < links.size(); i += groups) {
                withoutNotice += noticesOf.get(i).isEmpty() ? 1 : 0;
            }
            // The last member to join needs no notification.
            unnotified += Math.max(0, withoutNotice - 1);
        }
        long max = noticesOf.stream().mapToInt(ConsumerPool::maxInWindow).max().orElse(0);
        return new Joined(lastNanos - start, notices, max, unnotified);
    }

    private static int maxInWindow(List<Long> times) {
        int max = 0;
        for (int first = 0, last = 0; last < times.size(); last++) {
            while (times.get(last) - times.get(first) >= WINDOW.toNanos()) {
                first++;
            }
            max = Math.max(max, last - first + 1);
        }
        return max;
    }

    /** Sends heartbeats from all consumers in turn. */
    Generator.Run beat(int perSecond, Duration time) throws IOException {
        latency.reset();
        responses = 0;
        long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long start = System.nanoTime();
        long total = perSecond * time.toSeconds();
        long interval = 1_000_000_000L / perSecond;
        long sent = 0;
        while (responses < total) {
            while (sent < total && start + sent * interval <= System.nanoTime()) {
                beat(links.get((int) (sent % links.size())));
                sent++;
            }
            turn();
            checkTimeout(start + time.toNanos());
        }
        long used = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpu;
        return new Generator.Run(total, System.nanoTime() - start, used, latency.copy());
    }

    private void beat(Link link) throws IOException {
        sentNanos[link.index()] = System.nanoTime();
        link.send(heartbeats.get(link.index()), Frame.FIRST_OPAQUE);
        link.flush();
    }

    /** One member of each group closes its connection, group after group, several times. */
    Left leave(int times) throws IOException {
        latency.reset();
        long expected = 0;
        for (int time = 0; time < times; time++) {
            for (int group = 0; group < groups; group++) {
                links.get(group + groups * time).close();
                leftNanos[group] = System.nanoTime();
                expected += MEMBERS - 1 - time;
                for (long until = leftNanos[group] + PACE.toNanos(); System.nanoTime() < until; ) {
                    turn();
                }
            }
            lastNanos = System.nanoTime();
            while (latency.getTotalCount() < expected && System.nanoTime() - lastNanos < QUIET.toNanos()) {
                turn();
            }
        }
        return new Left(latency.copy(), expected - latency.getTotalCount());
    }

    private void turn() throws IOException {
        selector.select(1);
        for (SelectionKey key : selector.selectedKeys()) {
            Link link = (Link) key.attachment();
            if (key.isReadable()) {
                link.receive(this::onFrame);
            }
            link.flush();
        }
        selector.selectedKeys().clear();
    }

    private void onFrame(Link link, int code, int opaque, byte[] bytes, int bodyAt, int length) throws IOException {
        long now = System.nanoTime();
        lastNanos = now;
        if (code == NOTICE) {
            notices++;
            noticesOf.get(link.index()).add(now);
            long left = leftNanos[link.index() % groups];
            if (left != notifiedOf[link.index()]) {
                notifiedOf[link.index()] = left;
                latency.recordValue(now - left);
            }
        } else if (code == 0) {
            responses++;
            latency.recordValue(now - sentNanos[link.index()]);
        } else {
            throw new IOException("a consumer was sent code " + code);
        }
    }

    private void checkTimeout(long since) throws IOException {
        if (System.nanoTime() - since > TIMEOUT.toNanos()) {
            throw new IOException("some of " + links.size() + " consumers were not served in time");
        }
    }

    @Override
    public void close() throws IOException {
        for (Link link : links) {
            link.close();
        }
        selector.close();
    }
}
