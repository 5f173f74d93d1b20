package io.pharos.broker.replication.stream;

import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends the byte stream of a master to a slave's log. The stream starts shortly before the log's end, and the overlap
 * must equal what the slave has. Not thread-safe.
 */
final class LogReceiver {
    private static final int OVERLAP_BYTES = 64 * 1024;

    /** A record's size, checksum, offsets and times. */
    private static final int HEADER_BYTES = 64;

    /** No record is larger than the frame that brought it, and a slave's heap must hold it. */
    private static final long MAX_RECORD_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final ReplicaLog log;
    private final long from;
    private final long compareTo;
    private final boolean sharesEpoch;

    /** Offset of the next byte of the stream. */
    private long position;

    /** The start of an incomplete record, from the log's end on. */
    private ByteBuffer partial = ByteBuffer.allocate(0);

    LogReceiver(ReplicaLog log, long masterStart) {
        this(log, masterStart, false);
    }

    /** If the logs share an epoch, they cannot have diverged, and a difference in the overlap is corruption. */
    LogReceiver(ReplicaLog log, long masterStart, boolean sharesEpoch) {
        this.sharesEpoch = sharesEpoch;
        this.log = log;
        long end = log.end();
        long inSegment = end % log.segmentBytes();
        long last = log.lastRecord();
        if (inSegment > 0) {
            from = end - Math.min(inSegment, OVERLAP_BYTES);
            compareTo = end;
        } else if (last >= Math.max(masterStart, log.start()) && last < end) {
            // The padding of a full segment says nothing about its records.
            from = last;
            compareTo = last + HEADER_BYTES;
        } else {
            from = end;
            compareTo = end;
        }
        position = from;
    }

    /** Where the stream must start. */
    long from() {
        return from;
    }

    /** Whether the overlap has been compared. */
    boolean isVerified() {
        return position >= compareTo;
    }

    /** How far the slave is known to have the master's log. */
    long stored() {
        return isVerified() ? Math.min(position, log.stored()) : 0;
    }

    /** As {@link #stored}, but never inside a record or a segment's padding. */
    long storedRecords() {
        return position >= log.end() ? log.stored() : 0;
    }

    void accept(long offset, ByteBuffer received) throws IOException {
        if (offset != position) {
            throw new IOException("the master sent offset " + offset + " instead of " + position);
        }
        ByteBuffer bytes = received.slice();
        if (offset < compareTo) {
            compare(offset, bytes.slice(0, (int) Math.min(bytes.remaining(), compareTo - offset)));
        }
        position += bytes.remaining();
        // Skips the overlap, and the padding of a segment that the log has already closed.
        bytes.position((int) Math.max(0, Math.min(bytes.remaining(), log.end() - offset)));
        if (bytes.hasRemaining()) {
            append(bytes);
        }
    }

    private void compare(long offset, ByteBuffer theirs) throws IOException {
        ByteBuffer ours = ByteBuffer.allocate(theirs.remaining());
        log.read(offset, ours);
        int mismatch = ours.flip().mismatch(theirs);
        if (mismatch >= 0 && !log.findCorruption(offset + mismatch, offset + mismatch + 1) && !sharesEpoch) {
            throw LogMismatchException.diverged("the bytes at offset " + (offset + mismatch) + " differ");
        }
    }

    private void append(ByteBuffer bytes) throws IOException {
        boolean buffered = partial.position() > 0;
        ByteBuffer rest = buffered ? buffer(bytes).flip() : bytes;
        long before = log.end();
        long end = before;
        while (rest.hasRemaining()) {
            long next = log.append(end, rest);
            if (next == end) {
                break;
            }
            rest.position(rest.position() + (int) Math.min(rest.remaining(), next - end));
            end = next;
        }
        if (buffered && end == before) {
            rest.position(rest.limit()).limit(rest.capacity());
        } else {
            partial = ByteBuffer.allocate(0);
            buffer(rest);
        }
    }

    private ByteBuffer buffer(ByteBuffer bytes) throws IOException {
        long needed = (long) partial.position() + bytes.remaining();
        if (needed > MAX_RECORD_BYTES) {
            throw new IOException("the record at offset " + log.end() + " is larger than " + MAX_RECORD_BYTES
                    + " bytes; raise PHAROS_HEAP of this slave, or check the master's disk");
        }
        if (needed > partial.capacity()) {
            int capacity = (int) Math.min(MAX_RECORD_BYTES, Math.max(needed, 2L * partial.capacity()));
            partial = ByteBuffer.allocate(capacity).put(partial.flip());
        }
        return partial.put(bytes);
    }
}
