package io.pharos.store;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.internal.tier.WeightedCache;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The heap of unpacked batches. Half of it keeps the latest ones, because consumers read a batch in small steps. The
 * other half is for the responses that are being sent. Thread-safe.
 */
final class BatchCache {
    private static final long DEFAULT_BYTES = 16 << 20;

    /** Held while a batch that is larger than the cache is unpacked. */
    private final Object oversized = new Object();

    private final AtomicLong responseBytes = new AtomicLong();
    private volatile long maxResponseBytes = DEFAULT_BYTES / 2;
    private volatile WeightedCache<Key, BatchMembers> cache = new WeightedCache<>(DEFAULT_BYTES / 2);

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

    /** Null unless the record has been unpacked lately. */
    @Nullable
    BatchMembers find(MessageRecord record) {
        return cache.get(Key.of(record));
    }

    /** The members of an intact record. They stay valid after its segment is released. */
    BatchMembers unpack(MessageRecord record) throws IOException {
        if (!isOversized(record)) {
            return findOrUnpack(record);
        }
        // Several copies of such a batch could fill the heap.
        synchronized (oversized) {
            return findOrUnpack(record);
        }
    }

    /** As {@link #unpack}, for a search, which must not displace the batches of consumers. Valid as long as the record. */
    BatchMembers unpackOnce(MessageRecord record) throws IOException {
        return isOversized(record) ? unpack(record) : BatchMembers.of(record);
    }

    private boolean isOversized(MessageRecord record) {
        return InnerBatch.unpackedBytes(record) > maxResponseBytes;
    }

    private BatchMembers findOrUnpack(MessageRecord record) throws IOException {
        BatchMembers members = find(record);
        if (members == null) {
            members = BatchMembers.of((record.sysFlag() & SysFlag.COMPRESSED) == 0 ? record.copy() : record);
            cache.put(Key.of(record), members, members.heapBytes());
        }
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
