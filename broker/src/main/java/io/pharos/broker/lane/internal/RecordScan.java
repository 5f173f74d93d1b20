package io.pharos.broker.lane.internal;

import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import io.pharos.store.internal.queue.RecordFilter;
import java.io.IOException;
import java.util.function.Predicate;

/** Visits the records in a range of a queue. Blocks on disk I/O. */
final class RecordScan implements TagFilter, RecordFilter {
    private static final int READ_AHEAD_BYTES = 256 << 10;

    private final Predicate<MessageRecord> visitor;
    private long next;
    private long end;

    private RecordScan(long from, long to, Predicate<MessageRecord> visitor) {
        next = from;
        end = to;
        this.visitor = visitor;
    }

    /** Returns the offset of the record for which the visitor returned false, or else {@code to}. A record is valid during its visit. */
    static long run(MessageStore store, GroupQueue queue, long from, long to, Predicate<MessageRecord> visitor)
            throws IOException {
        RecordScan scan = new RecordScan(from, to, visitor);
        for (long offset = from; offset < scan.end; ) {
            Found found = store.read(queue.topic(), queue.queueId(), offset, 1, READ_AHEAD_BYTES, scan);
            found.release();
            offset = found.next() > offset ? found.next() : scan.end;
        }
        return scan.end;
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
