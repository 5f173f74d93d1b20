package io.pharos.broker.replication.failover;

import io.pharos.base.Scheduler;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.replica.AckPolicy;
import io.pharos.store.replica.LogBase;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A commit log of one run, on a disk that outlives it. A record is a message id; its index is its queue offset. */
final class SimLog implements ReplicaLog {
    static final int RECORD = Long.BYTES;
    static final long CORRUPT = 0;

    /** In place of a record before the log's start. */
    static final long DELETED = Long.MIN_VALUE;

    private final Disk disk;
    private final boolean syncFlush;
    private final Scheduler scheduler;
    private final Checker checker;
    private final List<Runnable> listeners = new ArrayList<>();
    private long confirmed;
    private long replicated;
    boolean fenced = true;
    boolean reportsHead = true;

    /** What survives a restart. */
    static final class Disk {
        final List<Long> records = new ArrayList<>();
        int first;
        int flushed;
        long firstCorrupt = -1;

        void keep(int count) {
            records.subList(count, records.size()).clear();
            flushed = Math.min(flushed, count);
            first = Math.min(first, count);
        }

        /** Drops the records before an index, which may be after the last one. */
        void startAt(int index) {
            for (int i = first; i < index; i++) {
                if (i < records.size()) {
                    records.set(i, DELETED);
                } else {
                    records.add(DELETED);
                }
            }
            first = index;
            flushed = Math.max(flushed, index);
        }
    }

    /** Everything that was ever confirmed on any replica, and so was acknowledged or could be read. */
    static class Checker {
        final List<Long> confirmed = new ArrayList<>();
        String violation;

        /** The records before this index have expired. */
        int expired;

        /** A record that was corrupt before anybody confirmed it is a hole, which another replica may still have. */
        boolean matches(int index, long id) {
            return index < expired || confirmed.get(index) == id || confirmed.get(index) == CORRUPT;
        }

        void truncated(long offset, long confirmedTo) {
            if (offset < confirmedTo && violation == null) {
                violation = "truncated to " + offset + " after confirming " + confirmedTo;
            }
        }

        void confirm(int index, long id) {
            if (index == confirmed.size()) {
                confirmed.add(id);
            } else if (!matches(index, id) && violation == null) {
                violation = "offset " + index + " had message " + confirmed.get(index) + " and now has " + id;
            }
        }
    }

    SimLog(Disk disk, boolean syncFlush, Scheduler scheduler, Checker checker) {
        this.disk = disk;
        this.syncFlush = syncFlush;
        this.scheduler = scheduler;
        this.checker = checker;
        disk.flushed = disk.records.size();
        confirmed = start();
    }

    void add(long id) {
        disk.records.add(id);
        if (syncFlush) {
            scheduler.schedule(Duration.ofMillis(4), this::flush);
        }
        advance();
    }

    private void advance() {
        long limit = Math.min(stored(), replicated);
        for (; confirmed < limit; confirmed += RECORD) {
            checker.confirm((int) (confirmed / RECORD), disk.records.get((int) (confirmed / RECORD)));
        }
        listeners.forEach(Runnable::run);
    }

    @Override
    public long start() {
        return (long) disk.first * RECORD;
    }

    @Override
    public long end() {
        return (long) disk.records.size() * RECORD;
    }

    @Override
    public long stored() {
        return syncFlush ? flushed() : end();
    }

    @Override
    public long confirmed() {
        return confirmed;
    }

    @Override
    public long flushed() {
        return (long) disk.flushed * RECORD;
    }

    @Override
    public long lastRecord() {
        return -1;
    }

    @Override
    public long firstCorrupt() {
        return disk.firstCorrupt;
    }

    /** With no overlap to compare, the epochs alone must find where logs differ. */
    @Override
    public int segmentBytes() {
        return RECORD;
    }

    @Override
    public void flush() {
        disk.flushed = disk.records.size();
        advance();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        if (offset < start()) {
            throw new IOException("deleted");
        }
        for (long at = offset; at < stored() && into.remaining() >= RECORD && at < offset + 16 * RECORD; at += RECORD) {
            into.putLong(disk.records.get((int) (at / RECORD)));
        }
    }

    @Override
    public long append(long offset, ByteBuffer bytes) {
        if (!fenced || offset != end()) {
            checker.violation =
                    "replicated bytes at " + offset + " for a log that ends at " + end() + ", fenced: " + fenced;
        }
        for (int at = bytes.position(); at < bytes.limit(); at += RECORD) {
            add(bytes.getLong(at));
        }
        return end();
    }

    @Override
    public void truncate(long offset) {
        checker.truncated(offset, confirmed);
        disk.keep((int) (offset / RECORD));
        disk.firstCorrupt = offset <= disk.firstCorrupt ? -1 : disk.firstCorrupt;
        confirmed = Math.min(confirmed, offset);
        replicated = Math.min(replicated, offset);
    }

    @Override
    public long queueEndBefore(String topic, int queueId, long logOffset) {
        return 0;
    }

    @Override
    public long queueEndAtLeast(String topic, int queueId) {
        return 0;
    }

    @Override
    public void fence(String reason) {
        fenced = reason != null;
    }

    @Override
    public void replicatedTo(long offset) {
        if (Math.min(offset, end()) > replicated) {
            replicated = Math.min(offset, end());
            advance();
        }
    }

    @Override
    public void onAdvance(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void acceptCorruption() {
        disk.firstCorrupt = -1;
    }

    @Override
    public boolean crashed() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long scan(long from, long to, Consumer<MessageRecord> visitor) {
        throw new UnsupportedOperationException();
    }

    @Override
    public LogBase baseFor(long replicaStart) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void startAt(LogBase base) {
        clear();
        disk.startAt((int) (base.start() / RECORD));
        confirmed = start();
    }

    @Override
    public void clear() {
        disk.keep(0);
        disk.firstCorrupt = -1;
        confirmed = 0;
        replicated = 0;
    }

    @Override
    public boolean lacksUnexpired() {
        return reportsHead && disk.first > checker.expired && end() > start();
    }

    @Override
    public boolean isExpired() {
        return disk.records.size() <= checker.expired;
    }

    @Override
    public boolean hasCapacityFor(long bytes) {
        return true;
    }

    @Override
    public long corruptRecord() {
        return -1;
    }

    @Override
    public boolean findCorruption(long from, long to) {
        return false;
    }

    @Override
    public ByteBuffer copyRecord(long offset) {
        return ByteBuffer.allocate(0);
    }

    @Override
    public void repair(long offset, ByteBuffer record) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void discard(long offset) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, Long> deletedTopics() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Set<QueueKey> queues() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<QueueKey> clearQueues(Set<QueueKey> names, long before) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void skipDeleted(Map<String, Long> topics) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void adoptDeletions(Map<String, Long> topics, LogBase base) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void policy(AckPolicy policy, Duration timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void pin(LongSupplier offset) {
        throw new UnsupportedOperationException();
    }
}
