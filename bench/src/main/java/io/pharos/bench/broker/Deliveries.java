package io.pharos.bench.broker;

import io.pharos.bench.load.ClientFrames;
import io.pharos.bench.load.Frame;
import io.pharos.bench.load.Generator;
import io.pharos.bench.load.Link;
import io.pharos.bench.load.PulledRecords;
import io.pharos.bench.load.Sends;
import io.pharos.bench.subject.Broker;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Producers that send at a fixed rate, and consumers that long poll. One thread drives all of them. Each body holds its
 * send time, so latency runs from the producer's socket write to the consumer's read.
 */
final class Deliveries implements AutoCloseable {
    private static final int PRODUCERS = 4;
    private static final int CONSUMERS = 4;
    private static final int QUEUES = 8;
    private static final int NOTICE = 40;
    private static final int NOTHING_YET = 19;
    private static final String GROUP = "bench-held";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Selector selector = Selector.open();
    private final List<Link> producers = new ArrayList<>();
    private final List<Link> consumers = new ArrayList<>();
    private final Sends sends;
    private final Frame[] pulls = new Frame[QUEUES];
    private final long[] offsets = new long[QUEUES];
    private final Histogram latency = new Histogram(Duration.ofMinutes(2).toNanos(), 3);
    private int opaque = Frame.FIRST_OPAQUE;
    private long delivered;
    private long acknowledged;
    private int heartbeats;

    /** Connects all clients and starts to pull after the last messages. */
    Deliveries(Broker broker, String topic) throws IOException {
        sends = new Sends(topic, QUEUES, 1);
        for (int queue = 0; queue < QUEUES; queue++) {
            pulls[queue] = ClientFrames.longPoll(GROUP, topic, queue);
            offsets[queue] = broker.maxOffset(topic, queue);
        }
        for (int i = 0; i < PRODUCERS; i++) {
            producers.add(Link.connect(i, broker.port(), selector));
        }
        for (int i = 0; i < CONSUMERS; i++) {
            Link link = Link.connect(PRODUCERS + i, broker.port(), selector);
            consumers.add(link);
            link.send(ClientFrames.heartbeat("127.0.0.1@" + i, GROUP, topic), Frame.FIRST_OPAQUE);
            link.flush();
        }
        long start = System.nanoTime();
        while (heartbeats < CONSUMERS) {
            turn(start);
        }
        for (int queue = 0; queue < QUEUES; queue++) {
            pull(queue);
        }
    }

    private void pull(int queue) throws IOException {
        // The opaque identifies the queue of the response.
        opaque += QUEUES;
        ClientFrames.putOffset(pulls[queue], offsets[queue]);
        Link link = consumers.get(queue % CONSUMERS);
        link.send(pulls[queue], opaque - opaque % QUEUES + queue);
        link.flush();
    }

    /** Sends for the given time. Returns when every message has been delivered exactly once and in queue order. */
    Generator.Run run(int perSecond, Duration time) throws IOException {
        latency.reset();
        delivered = 0;
        acknowledged = 0;
        long refused = sends.refused();
        long cpu = ownCpu();
        long start = System.nanoTime();
        long total = perSecond * time.toSeconds();
        long interval = 1_000_000_000L / perSecond;
        long sent = 0;
        while (acknowledged < total || delivered < total - sends.refused() + refused) {
            while (sent < total && start + sent * interval <= System.nanoTime()) {
                send(producers.get((int) (sent % PRODUCERS)), (int) sent);
                sent++;
            }
            turn(start + time.toNanos());
        }
        return new Generator.Run(delivered, System.nanoTime() - start, ownCpu() - cpu, latency.copy());
    }

    private void send(Link link, int number) throws IOException {
        Frame frame = sends.frame(Frame.FIRST_OPAQUE + number);
        byte[] bytes = frame.bytes();
        ByteBuffer.wrap(bytes).putLong(bytes.length - ClientFrames.BODY_BYTES, System.nanoTime());
        link.send(frame, Frame.FIRST_OPAQUE + number);
        link.flush();
    }

    private void turn(long due) throws IOException {
        selector.select(1);
        for (SelectionKey key : selector.selectedKeys()) {
            Link link = (Link) key.attachment();
            if (key.isReadable()) {
                link.receive(this::onFrame);
            }
            link.flush();
        }
        selector.selectedKeys().clear();
        if (System.nanoTime() - due > TIMEOUT.toNanos()) {
            throw new IOException(acknowledged + " messages were answered and " + delivered + " delivered in time");
        }
    }

    private void onFrame(Link link, int code, int number, byte[] bytes, int bodyAt, int length) throws IOException {
        if (link.index() < PRODUCERS) {
            sends.check(link, code, number, bytes, bodyAt, length);
            acknowledged++;
        } else if (code == 0 && length > 0) {
            int queue = number % QUEUES;
            long now = System.nanoTime();
            int count = PulledRecords.walk(
                    bytes, bodyAt, length, offsets[queue], (body, at) -> latency.recordValue(now - body.getLong(at)));
            delivered += count;
            offsets[queue] += count;
            pull(queue);
        } else if (code == NOTHING_YET) {
            pull(number % QUEUES);
        } else if (code == 0) {
            heartbeats++;
        } else if (code != NOTICE) {
            throw new IOException("a consumer was sent code " + code);
        }
    }

    private static long ownCpu() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void close() throws IOException {
        for (Link link : producers) {
            link.close();
        }
        for (Link link : consumers) {
            link.close();
        }
        selector.close();
    }
}
