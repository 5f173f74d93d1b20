package io.pharos.broker.consume.expiry;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.core.role.MasterService;
import io.pharos.protocol.route.Names;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * The expired messages that groups have passed on this replica. A queue is often read again, as after a rebalance or by each member of a
 * broadcast, and a message must still count, or become a dead letter, once. It remembers a few million of them, and stores nothing. Thread-safe.
 */
public final class ExpiredMessages implements MasterService {
    private static final int BLOCK_BITS = 10;
    private static final int BLOCK_MASK = (1 << BLOCK_BITS) - 1;

    /** About 3 MB. */
    private static final int MAX_BLOCKS = 8_192;

    private static final int MAX_SERIES = 10_000;

    private final Clock clock;
    private final Cache<Block, BitSet> blocks;
    private final Map<Series, LongAdder> counts = new ConcurrentHashMap<>();
    private volatile long completeSinceMillis = Long.MAX_VALUE;

    /** A group's read of a queue, and what it does with expired messages. */
    record Reader(String group, String topic, int queueId, boolean makesLetters) {}

    /** What a counter counts. The topic of a retry is that of its original. */
    public record Series(String topic, String group, boolean areLetters) {}

    private record Block(Reader reader, long index) {}

    public ExpiredMessages(Clock clock) {
        this.clock = clock;
        blocks = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(MAX_BLOCKS)
                .<Block, BitSet>evictionListener((block, bits, cause) -> forgotten())
                .build();
    }

    private void forgotten() {
        completeSinceMillis = Math.max(completeSinceMillis, clock.wallMillis());
    }

    /** Another master may have given the offsets to other messages. */
    @Override
    public void start() {
        blocks.invalidateAll();
        completeSinceMillis = clock.wallMillis();
    }

    @Override
    public void stop() {
        completeSinceMillis = Long.MAX_VALUE;
    }

    /** Adds the messages of a topic, or its retries, at some distances from an offset. */
    void add(Reader reader, String origin, long from, BitSet distances) {
        long added = 0;
        for (int distance = distances.nextSetBit(0); distance >= 0; ) {
            long index = (from + distance) >> BLOCK_BITS;
            BitSet bits = requireNonNull(blocks.get(new Block(reader, index), absent -> new BitSet()));
            synchronized (bits) {
                added -= bits.cardinality();
                while (distance >= 0 && (from + distance) >> BLOCK_BITS == index) {
                    bits.set((int) ((from + distance) & BLOCK_MASK));
                    distance = distances.nextSetBit(distance + 1);
                }
                added += bits.cardinality();
            }
        }
        Series series = new Series(origin, reader.group, reader.makesLetters);
        if (counts.size() < MAX_SERIES || counts.containsKey(series)) {
            counts.computeIfAbsent(series, absent -> new LongAdder()).add(added);
        }
    }

    boolean contains(Reader reader, long offset) {
        BitSet bits = blocks.getIfPresent(new Block(reader, offset >> BLOCK_BITS));
        if (bits == null) {
            return false;
        }
        synchronized (bits) {
            return bits.get((int) (offset & BLOCK_MASK));
        }
    }

    /** Whether it has every message that a group has passed here since a time. */
    boolean isCompleteSince(long millis) {
        return completeSinceMillis <= millis;
    }

    /** A new topic of that name has other messages at the offsets, and a new dead letter topic lacks the letters. */
    public void topicDeleted(String topic) {
        blocks.asMap()
                .keySet()
                .removeIf(block ->
                        topic.equals(block.reader.topic) || topic.equals(Names.DEAD_LETTERS + block.reader.group));
        counts.keySet().removeIf(series -> series.topic.equals(topic));
    }

    /** The counters, after those of deleted groups are removed. */
    public Map<Series, LongAdder> counts(Predicate<String> groupExists) {
        counts.keySet().removeIf(series -> !groupExists.test(series.group));
        return Map.copyOf(counts);
    }
}
