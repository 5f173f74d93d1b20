package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.CorruptRecordException;
import io.pharos.store.log.RawBatch;
import io.pharos.store.log.RecordChecks;
import io.pharos.store.log.Segment;
import io.pharos.store.recovery.Fillers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Corrupt records that were found while the store was open, until they are repaired or discarded. Thread-safe. */
final class CorruptRecords {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptRecords.class);
    private static final int MAX_KNOWN = 10_000;
    private static final int BLOCK_BYTES = 4_096;

    private final CommitLog log;

    /** The offset of the next intact record, by the offset of the corrupt one. */
    private final ConcurrentSkipListMap<Long, Long> ranges = new ConcurrentSkipListMap<>();

    private volatile boolean replicated;

    CorruptRecords(CommitLog log) {
        this.log = log;
    }

    /** Other replicas have the records, so readers wait for a repair instead of skipping a message. */
    void expectRepairs() {
        replicated = true;
    }

    long first() {
        ranges.headMap(log.start()).clear();
        Map.Entry<Long, Long> first = ranges.firstEntry();
        return first == null ? -1 : first.getKey();
    }

    /** The log no longer has the records from an offset on. */
    void forgetFrom(long offset) {
        ranges.tailMap(offset).clear();
    }

    /**
     * A reader found no intact record at an offset.
     *
     * @return false if the record is not corrupt now. It may have been repaired meanwhile, so the reader must read it again
     *     before it skips the message.
     * @throws CorruptRecordException if the reader must wait for a repair
     */
    boolean report(long offset) throws IOException {
        boolean found = find(offset, offset + 1);
        if (found && replicated) {
            throw new CorruptRecordException(
                    offset,
                    "the record at offset " + offset
                            + " of the commit log is corrupt and is being repaired from another replica; try again");
        }
        return found;
    }

    boolean find(long from, long to) throws IOException {
        Map.Entry<Long, Long> known = ranges.floorEntry(from);
        if (known != null && known.getValue() > from) {
            return true;
        }
        Segment segment = from < log.end() ? log.segmentOf(from) : null;
        if (segment == null || !segment.retain()) {
            return false;
        }
        try {
            return scan(segment, from, to);
        } finally {
            segment.release();
        }
    }

    private boolean scan(Segment segment, long from, long to) throws IOException {
        long end = Math.min(segment.end(), log.end());
        boolean found = false;
        long at = recordAt(segment, from) == null ? segment.start() : from;
        while (at < Math.min(to, end)) {
            MessageRecord record = recordAt(segment, at);
            if (record != null && (at + record.size() <= from || RecordChecks.isIntact(record))) {
                at += record.size();
            } else if (isEndMarker(segment, at)) {
                break;
            } else {
                long next = nextIntact(segment, at, end);
                add(segment, at, next);
                found |= next > from;
                at = next;
            }
        }
        return found;
    }

    private void add(Segment segment, long from, long to) {
        if (ranges.size() < MAX_KNOWN && ranges.put(from, to) == null) {
            LOG.error("commit log is corrupt; check the disk file=[{}] from=[{}] to=[{}]", segment.file(), from, to);
        }
    }

    private static @Nullable MessageRecord recordAt(Segment segment, long offset) throws IOException {
        return CommitLog.load(segment, offset) ? CommitLog.recordAt(segment, offset) : null;
    }

    private static boolean isEndMarker(Segment segment, long offset) throws IOException {
        return segment.load(segment.index(offset), RecordFormat.BLANK_BYTES)
                && RecordChecks.isEndOfSegment(segment, offset);
    }

    private static boolean isIntact(Segment segment, long offset) throws IOException {
        MessageRecord record = recordAt(segment, offset);
        return record == null ? isEndMarker(segment, offset) : RecordChecks.isIntact(record);
    }

    private static long nextIntact(Segment segment, long corrupt, long end) throws IOException {
        MessageRecord header = recordAt(segment, corrupt);
        if (header != null && (corrupt + header.size() == end || isIntact(segment, corrupt + header.size()))) {
            return corrupt + header.size();
        }
        long last = end - RecordFormat.SMALLEST;
        for (long block = corrupt + 1; block <= last; block += BLOCK_BYTES) {
            boolean readable = segment.load(segment.index(block), BLOCK_BYTES + RecordFormat.BLANK_BYTES);
            for (long at = block; readable && at < block + BLOCK_BYTES && at <= last; at++) {
                int magic = segment.map().getInt(segment.index(at) + RecordFormat.MAGIC_AT);
                if ((magic == RecordFormat.V1 || magic == RecordFormat.V2) && isIntact(segment, at)) {
                    return at;
                }
            }
        }
        return end;
    }

    ByteBuffer copy(long offset) throws IOException {
        if (find(offset, offset + 1)) {
            throw new CorruptRecordException(offset, "the record at offset " + offset + " is corrupt on this replica");
        }
        Segment segment = offset < log.end() ? log.segmentOf(offset) : null;
        if (segment == null || !segment.retain()) {
            return ByteBuffer.allocate(0);
        }
        try {
            MessageRecord record = recordAt(segment, offset);
            int bytes = record == null || Fillers.isFiller(record) ? 0 : record.size();
            if (record == null && isEndMarker(segment, offset)) {
                bytes = (int) Math.min(RecordFormat.BLANK_BYTES, segment.end() - offset);
            }
            return ByteBuffer.allocate(bytes).put(0, segment.map(), segment.index(offset), bytes);
        } finally {
            segment.release();
        }
    }

    synchronized void repair(long offset, ByteBuffer record) throws IOException {
        RawBatch batch = RawBatch.parse(offset, record, log.segmentBytes());
        Long end = ranges.get(offset);
        Segment segment = log.segmentOf(offset);
        if (end == null || segment == null || !segment.retain()) {
            return;
        }
        try {
            if (batch.end() == offset || batch.end() > end) {
                throw new IOException("the copy of the record at offset " + offset + " has another length");
            }
            segment.write(batch.bytes(), segment.index(offset));
            segment.sync();
            if (batch.end() < end) {
                ranges.put(batch.end(), end);
            }
            ranges.remove(offset);
        } finally {
            segment.release();
        }
        LOG.info("corrupt record repaired from another replica offset=[{}]", offset);
    }

    synchronized void discard(long offset, Fillers fillers, long storeMillis) throws IOException {
        Long end = ranges.get(offset);
        Segment segment = log.segmentOf(offset);
        if (end == null || segment == null || !segment.retain()) {
            return;
        }
        try {
            boolean readable = segment.load(segment.index(offset), (int) (end - offset));
            Path copy = readable ? fillers.keep(segment, offset, end) : null;
            fillers.fill(segment, offset, end, storeMillis);
            ranges.remove(offset);
            LOG.error(
                    "corrupt records are lost, no replica supplied them from=[{}] to=[{}] copy=[{}]",
                    offset,
                    end,
                    copy);
        } finally {
            segment.release();
        }
    }
}
