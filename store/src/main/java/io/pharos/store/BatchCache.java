package io.pharos.store;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.tier.WeightedCache;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The heap of unpacked batches. Half of it keeps the latest ones, because consumers read a batch in small steps. The
 * other half is for the responses that are being sent. Thread-safe.
 *
 * <p>If the batches of all readers do not fit, each would be evicted before its next step, and every step would unpack a
 * whole batch. The cache then keeps only the part that a reader needs next. Parts shrink while readers find theirs evicted,
 * and grow again otherwise.
 */
final class BatchCache {
    private static final long DEFAULT_BYTES = 16 << 20;

    private static final int MIN_PART_BYTES = 16 << 10;

    /** Held while a batch that is larger than the cache is unpacked. */
    private final Object oversized = new Object();

    private final AtomicLong responseBytes = new AtomicLong();
    private volatile long maxResponseBytes = DEFAULT_BYTES / 2;
    private volatile WeightedCache<Key, BatchMembers> cache = new WeightedCache<>(DEFAULT_BYTES / 2);

    /** An estimate, so a lost update does no harm. */
    private volatile int partBytes = Integer.MAX_VALUE;

    private final LongAdder unpackings = new LongAdder();

    /** After a truncation, another record may have the same offset. */
    private record Key(long physicalOffset, long queueOffset, long storeMillis, int checksum) {
        static Key of(MessageRecord record) {
            int checksum = record.bytes().getInt(RecordFormat.CRC_AT);
            return new Key(record.physicalOffset(), record.queueOffset(), record.storeMillis(), checksum);
        }
    }

    void limitTo(long heapBytes) {
        maxResponseBytes = heapBytes / 2;
        cache = new WeightedCache<>(heapBytes / 2);
    }

    long usedBytes() {
        return cache.weight() + responseBytes.get();
    }

    /** How often a batch has been unpacked for a consumer or a lookup. */
    long unpackings() {
        return unpackings.sum();
    }

    /** Whether {@link #unpack} needs no time for the member at a queue offset. */
    boolean has(MessageRecord record, long queueOffset) {
        BatchMembers cached = cache.get(Key.of(record));
        return cached != null && cached.contains(queueOffset);
    }

    /**
     * Members of an intact record, among them that at a queue offset if it exists. They stay valid after the record's segment
     * is released.
     *
     * @param isSequential false for a single message, whose absence says nothing about evictions
     * @throws IOException if the batch is malformed
     */
    BatchMembers unpack(MessageRecord record, long queueOffset, boolean isSequential) throws IOException {
        if (!isOversized(record)) {
            return findOrUnpack(record, queueOffset, isSequential);
        }
        // Several copies of such a batch could fill the heap.
        synchronized (oversized) {
            return findOrUnpack(record, queueOffset, isSequential);
        }
    }

    /** All members, for a search, which must not displace the batches of consumers. Valid as long as the record. */
    BatchMembers unpackOnce(MessageRecord record) throws IOException {
        if (!isOversized(record)) {
            return BatchMembers.of(record);
        }
        synchronized (oversized) {
            BatchMembers cached = cache.get(Key.of(record));
            return cached != null && cached.count() == InnerBatch.messages(record)
                    ? cached
                    : unpackAndCache(record, 0, Integer.MAX_VALUE);
        }
    }

    private boolean isOversized(MessageRecord record) {
        return InnerBatch.unpackedBytes(record) > maxResponseBytes;
    }

    private BatchMembers findOrUnpack(MessageRecord record, long queueOffset, boolean isSequential) throws IOException {
        BatchMembers cached = cache.get(Key.of(record));
        if (cached != null && cached.contains(queueOffset)) {
            return cached;
        }
        long index = queueOffset - record.queueOffset();
        if (isSequential) {
            boolean wasEvicted = cached == null && index > 0;
            long bytes = partBytes;
            bytes = wasEvicted ? Math.min(bytes, InnerBatch.unpackedBytes(record)) * 15 / 16 : bytes + bytes / 64;
            partBytes = (int) Math.max(MIN_PART_BYTES, Math.min(Integer.MAX_VALUE, bytes));
        }
        return unpackAndCache(record, (int) index, partBytes);
    }

    private BatchMembers unpackAndCache(MessageRecord record, int index, int maxBytes) throws IOException {
        unpackings.increment();
        BatchMembers members = BatchMembers.of((record.sysFlag() & SysFlag.COMPRESSED) == 0 ? record.copy() : record);
        if (members.count() != InnerBatch.messages(record)) {
            throw new IOException("the batch has " + members.count() + " messages, but states another number");
        }
        BatchMembers kept =
                members.heapBytes() > maxBytes && index < members.count() ? members.part(index, maxBytes) : members;
        cache.put(Key.of(record), kept, kept.heapBytes());
        return members;
    }

    /** Whether so many responses wait for their consumers that a further one should have only one message. */
    boolean isCongested() {
        return responseBytes.get() > maxResponseBytes;
    }

    /** Counts the bytes of a response, until the result is run. */
    Runnable lend(int bytes) {
        responseBytes.addAndGet(bytes);
        return () -> responseBytes.addAndGet(-bytes);
    }
}
