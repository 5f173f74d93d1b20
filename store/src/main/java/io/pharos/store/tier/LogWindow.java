package io.pharos.store.tier;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A range of the confirmed log, with its records' positions grouped by queue. Holds 12 bytes a record. Not thread-safe. */
public final class LogWindow {
    /** As the queue id of records that are in no queue, and are only found by their log offset. */
    static final int NO_QUEUE = -1;

    private static final int MAX_RECORDS = 1_500_000;
    private static final int MAX_KEYS = 3_000_000;
    private static final int MAX_CLASSES = 8;
    private static final int STEP_BYTES = 1024 * 1024;

    private final ReplicaLog log;
    private final LocalTier local;
    private final long from;
    private final Map<QueueKey, Chain> queues = new HashMap<>();
    private final Map<QueueKey, Long> queueStarts = new HashMap<>();
    private final KeyHashes hashes = new KeyHashes();
    private int[] positions = new int[1024];
    private int[] sizes = new int[1024];

    /** The next record of the same queue. Once a record is in a pack, the complement of its block's number in the window. */
    private int[] successors = new int[1024];

    private int packedBlocks;
    private int records;
    private int keys;
    private long to;

    /** The records of one queue, linked through {@link #successors}. */
    static final class Chain {
        int head;
        int tail;
        int records;
        int keys;
        long lastOffset;
    }

    /** An empty window at a record boundary. */
    public LogWindow(ReplicaLog log, LocalTier local, long from) {
        this.log = log;
        this.local = local;
        this.from = from;
        to = from;
    }

    public long from() {
        return from;
    }

    public long to() {
        return to;
    }

    /**
     * Extends the window, until it is full or the first record boundary at or after a limit is reached.
     *
     * @param limit at most the confirm offset, and less than 1 GiB after the start
     */
    public void extend(long limit, Predicate<MessageRecord> wanted) throws IOException {
        while (to < limit && records < MAX_RECORDS && keys < MAX_KEYS) {
            long start = to;
            List<Long> gaps = new ArrayList<>();
            long end = log.scan(start, Math.min(limit, start + STEP_BYTES), record -> {
                if (record.physicalOffset() != to) {
                    gaps.add(to);
                }
                to = record.physicalOffset() + record.size();
                if (wanted.test(record)) {
                    add(record);
                }
            });
            if (end <= start) {
                throw new IOException("the commit log cannot be read at offset " + start);
            }
            if (end != to) {
                gaps.add(to);
            }
            to = end;
            for (long gap : gaps) {
                checkGap(gap);
            }
        }
    }

    /** A scan skips what it cannot read. Another replica may still have it, so the upload must wait for the repair. */
    private void checkGap(long offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordFormat.BLANK_BYTES);
        log.read(offset, header);
        if (!header.hasRemaining() && header.getInt(RecordFormat.MAGIC_AT) != RecordFormat.BLANK) {
            local.reportCorrupt(offset);
        }
    }

    private void add(MessageRecord record) {
        if (records == positions.length) {
            int capacity = Math.min(records * 2, MAX_RECORDS + STEP_BYTES / RecordFormat.SMALLEST + 1);
            positions = Arrays.copyOf(positions, capacity);
            sizes = Arrays.copyOf(sizes, capacity);
            successors = Arrays.copyOf(successors, capacity);
        }
        boolean isQueued = SysFlag.isQueued(record.sysFlag());
        QueueKey name = new QueueKey(record.topic(), isQueued ? record.queueId() : NO_QUEUE);
        if (isQueued && record.physicalOffset() < queueStarts.computeIfAbsent(name, local::queueStart)) {
            return;
        }
        Chain chain = queues.computeIfAbsent(name, queue -> new Chain());
        if (chain.records == 0) {
            chain.head = records;
        } else if (isQueued && record.queueOffset() <= chain.lastOffset) {
            // Two records claim one offset. The consume queue delivers the first one too.
            return;
        } else {
            successors[chain.tail] = records;
        }
        hashes.forEachNew(record, hash -> {
            chain.keys++;
            keys++;
        });
        chain.tail = records;
        chain.records++;

        chain.lastOffset = record.queueOffset() + InnerBatch.messages(record) - 1;

        positions[records] = Math.toIntExact(record.physicalOffset() - from);
        sizes[records++] = record.size();
    }

    /** The sorted queues of each retention class, by its hours. Beyond eight different retentions, some are rounded up. */
    public NavigableMap<Integer, List<QueueKey>> classes(ToIntFunction<String> retentionHours) {
        Map<String, Integer> hours = new HashMap<>();
        queues.keySet().forEach(queue -> hours.computeIfAbsent(queue.topic(), retentionHours::applyAsInt));
        List<Integer> distinct = hours.values().stream().distinct().sorted().toList();
        NavigableMap<Integer, List<QueueKey>> classes = new TreeMap<>();
        int count = Math.min(MAX_CLASSES, distinct.size());
        for (int i = 1; i <= count; i++) {
            classes.put(distinct.get(i * distinct.size() / count - 1), new ArrayList<>());
        }
        queues.keySet().stream()
                .sorted(PackIndex.ORDER)
                .forEach(queue -> classes.ceilingEntry(hours.get(queue.topic()))
                        .getValue()
                        .add(queue));
        return classes;
    }

    Chain chainOf(QueueKey queue) {
        return Objects.requireNonNull(queues.get(queue));
    }

    int successor(int record) {
        return successors[record];
    }

    /** Records a record's block in the pack that is being written. Its {@link #successor} is lost. */
    void packed(int record, int block) {
        successors[record] = ~(packedBlocks + block);
    }

    /** Ends a pack, and returns the {@link LookupTable#entry entries} of its records' positions, in order. */
    LongStream endPack(int blocks) {
        int first = packedBlocks;
        packedBlocks += blocks;
        return IntStream.range(0, records)
                .filter(record -> ~successors[record] >= first)
                .mapToLong(record -> LookupTable.entry(positions[record], ~successors[record] - first));
    }

    int size(int record) {
        return sizes[record];
    }

    /** Reads a record to the buffer's position, which stays. Returns null if it is corrupt and beyond repair. */
    @Nullable
    MessageRecord read(int record, ByteBuffer buffer) throws IOException {
        MessageRecord intact = readIntact(record, buffer);
        if (intact != null) {
            return intact;
        }
        local.reportCorrupt(from + positions[record]);
        return readIntact(record, buffer);
    }

    private @Nullable MessageRecord readIntact(int record, ByteBuffer buffer) throws IOException {
        long offset = from + positions[record];
        ByteBuffer part = buffer.slice(buffer.position(), sizes[record]);
        log.read(offset, part);
        if (part.hasRemaining()) {
            throw new IOException("the commit log was truncated before offset " + offset);
        }
        MessageRecord read = MessageRecord.at(part, 0, sizes[record]);
        return read != null && read.size() == sizes[record] && read.physicalOffset() == offset && read.bodyIsIntact()
                ? read
                : null;
    }
}
