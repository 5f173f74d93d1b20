package io.pharos.broker.storage.store;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.RecordFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Visits the records in a range of a queue. Blocks on disk I/O. */
public final class RecordScan implements TagFilter, RecordFilter {
    private static final int READ_AHEAD_BYTES = 256 << 10;
    private static final int MAX_BATCH_SCANNED = 20_000;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final Predicate<MessageRecord> visitor;
    private long next;
    private long end;

    private RecordScan(long from, long to, Predicate<MessageRecord> visitor) {
        next = from;
        end = to;
        this.visitor = visitor;
    }

    /** Returns the offset of the record for which the visitor returned false, or else {@code to}. A record is valid during its visit. */
    public static long run(MessageStore store, QueueName queue, long from, long to, Predicate<MessageRecord> visitor)
            throws IOException {
        RecordScan scan = new RecordScan(from, to, visitor);
        for (long offset = from; offset < scan.end; ) {
            Found found = store.read(queue.topic(), queue.queueId(), offset, 1, READ_AHEAD_BYTES, scan);
            found.release();
            offset = found.next() > offset ? found.next() : scan.end;
        }
        return scan.end;
    }

    /** Receives records that stay valid, and may block. */
    @FunctionalInterface
    public interface Sink {
        void accept(List<MessageRecord> records) throws IOException;
    }

    /** Passes on the selected records at the start of a range, and returns the offset after them. */
    public static long nextBatch(
            MessageStore store, QueueName queue, long from, long to, Predicate<MessageRecord> selected, Sink sink)
            throws IOException {
        List<MessageRecord> batch = new ArrayList<>();
        int[] bytes = {0};
        long next = run(store, queue, from, Math.min(to, from + MAX_BATCH_SCANNED), record -> {
            if (bytes[0] >= MAX_BATCH_BYTES) {
                return false;
            }
            if (selected.test(record)) {
                batch.add(record.copy());
                bytes[0] += record.size();
            }
            return true;
        });
        sink.accept(batch);
        return next;
    }

    /** Passes on the selected records from an offset to the queue's present end. */
    public static void allBatches(
            MessageStore store, QueueName queue, long from, Predicate<MessageRecord> selected, Sink sink)
            throws IOException {
        long end = store.maxOffset(queue.topic(), queue.queueId());
        for (long offset = from; offset < end; ) {
            offset = nextBatch(store, queue, offset, end, selected, sink);
        }
    }

    @Override
    public boolean matches(long tagsCode) {
        return true;
    }

    @Override
    public boolean accepts(MessageRecord record) {
        long offset = record.queueOffset();
        // The store repeats a read during which a segment was deleted.
        if (offset >= next) {
            next = offset + 1;
            if (offset < end && !visitor.test(record)) {
                end = offset;
            }
        }
        return false;
    }

    @Override
    public boolean isOutOfTime() {
        return next >= end;
    }
}
