package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.batch.KeyedRecords;
import io.pharos.store.index.KeyIndex;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogPosition;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RawBatch;
import io.pharos.store.log.Segment;
import io.pharos.store.log.WriteBuffer;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueDispatcher;
import io.pharos.store.queue.Queues;
import io.pharos.store.recovery.StoreLoader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to the log, one append at a time, on the caller's thread. Records are encoded into a {@link WriteBuffer}.
 * With asynchronous flush they are written at once and become readable; with synchronous flush {@link GroupCommit}
 * writes them.
 *
 * <p>Writes never go through the readers' mapping. Flushing a page that was dirtied through a mapping interrupts all
 * cores, and writes the whole large page that contains it.
 */
final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private static final int STAGING_BYTES = 4 * 1024 * 1024;
    private static final long MAX_STAGED_BYTES = 64L * 1024 * 1024;

    /** If the clock goes back further than this, store times follow it, because it was wrong before. */
    private static final long MAX_CLOCK_REGRESSION_MILLIS = 1_000;

    /** Consume queue entries that may wait for their files: 80 MB. */
    private static final long MAX_ENTRIES_IN_MEMORY = 4_000_000;

    private final CommitLog log;
    private final Queues queues;
    private final KeyIndex keys;
    private volatile StoreSettings settings;
    private final Clock clock;
    private final OffsetTracker tracker;
    private final QueueDispatcher dispatcher;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final Condition committed = lock.newCondition();

    // Guarded by the lock.
    private final Deque<WriteBuffer> staged = new ArrayDeque<>();
    private final Deque<WriteBuffer> spare = new ArrayDeque<>();
    private long firstStagedNanos;
    private long stagedBytes;
    private boolean idle;

    /** Store times fall below this value only after the clock was far ahead. */
    private long lastStoreMillis;

    private long lastRecord;

    private volatile @Nullable StoreRefused refusal;
    private volatile @Nullable StoreRefused suspension;
    private volatile @Nullable StoreRefused fence;
    private volatile @Nullable StoreRefused broken;
    private volatile long busySince;
    private volatile boolean busy;
    private volatile long oldestPendingNanos;
    private volatile boolean hasPendingGroup;
    private volatile boolean closed;

    LogWriter(StoreLoader.Opened opened, StoreSettings settings, Clock clock, ArrivalListener arrivals) {
        this.log = opened.log();
        this.queues = opened.queues();
        this.keys = opened.keys();
        this.lastStoreMillis = opened.end().storeMillis();
        this.lastRecord = opened.end().lastRecord();
        this.settings = settings;
        this.clock = clock;
        tracker = new OffsetTracker(log, settings.syncFlush(), clock, arrivals);
        dispatcher = new QueueDispatcher(
                log, queues, settings.delays(), line -> LOG.warn("replicated log is irregular what=[{}]", line));
    }

    OffsetTracker tracker() {
        return tracker;
    }

    /** Refuses new messages because of the broker's role; null accepts them. No append is in progress on return. */
    void fence(@Nullable StoreRefused reason) {
        lock.lock();
        try {
            fence = reason;
        } finally {
            lock.unlock();
        }
    }

    boolean isFenced() {
        return fence != null;
    }

    /** Moves the end of the log, after a truncation or a change of its start. */
    void reset(long end) {
        lock.lock();
        try {
            lastRecord = -1;
            tracker.reset(end);
            committed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the current end of the log. */
    LogPosition mark() {
        lock.lock();
        try {
            return new LogPosition(log.end(), lastStoreMillis, lastRecord);
        } finally {
            lock.unlock();
        }
    }

    /** Runs a quick action while nothing is appended to the log and its queues. */
    boolean withAppendsPaused(BooleanSupplier action) {
        lock.lock();
        try {
            return action.getAsBoolean();
        } finally {
            lock.unlock();
        }
    }

    /** Rejects new messages for the given reason; null accepts them again. */
    void refuse(@Nullable StoreRefused reason) {
        refusal = reason;
    }

    /** The disk failure that has stopped all writes for good; null if there is none. */
    @Nullable
    StoreRefused broken() {
        return broken;
    }

    /** The duration of the append in progress, in nanoseconds; 0 if there is none. */
    long busyNanos() {
        return busy ? clock.monotonicNanos() - busySince : 0;
    }

    /**
     * Appends messages of one queue consecutively in one segment.
     *
     * @param wait whether the future completes only after the flush, in synchronous flush mode. It never completes
     *     before the messages would survive a process crash
     * @throws StoreRefused if the messages are rejected; nothing was appended then
     */
    CompletableFuture<Appended> append(PendingRecords records, boolean wait) {
        return append(records, wait, Exemption.NONE);
    }

    CompletableFuture<Appended> append(PendingRecords records, boolean wait, Exemption exemption) {
        refuseIfNeeded(exemption);
        admit();
        ConsumeQueue queue = queueOf(records);
        CompletableFuture<Appended> future;
        long end;
        lockWithTimeout();
        try {
            busySince = clock.monotonicNanos();
            busy = true;
            refuseIfNeeded(exemption);
            if (queue.isDeleted()) {
                // The topic was just deleted, so the message starts a new queue.
                queue = queueOf(records);
            }
            future = tracker.track(queue, write(records, queue, exemption), wait);
            end = log.end();
        } catch (IOException failure) {
            // Nothing has changed, and the next append may succeed.
            throw unavailable(failure);
        } finally {
            busy = false;
            lock.unlock();
        }
        if (!settings.syncFlush()) {
            tracker.storedTo(end);
        }
        return future;
    }

    /** Appends records of another replica as they are. Blocks while too much waits for a synchronous flush. */
    void append(RawBatch batch) throws IOException {
        awaitStored(batch.offset() - MAX_STAGED_BYTES / 4);
        lock.lock();
        try {
            if (fence == null || batch.offset() != log.end()) {
                throw new IOException("cannot append at offset " + batch.offset() + ": the log ends at " + log.end()
                        + (fence == null ? " and belongs to a master" : ""));
            }
            requireHealthy();
            admit();
            writeRaw(batch);
        } catch (StoreRefused refused) {
            throw new IOException(refused.getMessage(), refused);
        } finally {
            lock.unlock();
        }
        if (!settings.syncFlush()) {
            tracker.storedTo(batch.end());
        }
    }

    private void writeRaw(RawBatch batch) throws IOException {
        // A replica cannot choose among its master's records.
        Segment segment = log.reserve().supply(() -> log.segmentFor(batch.offset()));
        int size = batch.bytes().remaining();
        if (settings.syncFlush()) {
            WriteBuffer staging = stagingFor(segment, batch.offset(), size);
            staging.bytes().put(staging.index(batch.offset()), batch.bytes(), 0, size);
            complete(staging, size);
        } else {
            log.reserve().run(() -> segment.writeOrClear(batch.bytes().duplicate(), segment.index(batch.offset())));
        }
        try {
            for (MessageRecord record : batch.records()) {
                String topic = record.topic();
                if (dispatcher.belongsInQueue(record, topic)) {
                    ConsumeQueue queue = queues.findOrCreate(topic, record.queueId());
                    if (!dispatcher.dispatch(queue, record)) {
                        LOG.error("impossible queue offset, record skipped offset=[{}]", record.physicalOffset());
                    }
                    tracker.track(queue);
                }
                lastRecord = record.physicalOffset();
                lastStoreMillis = record.storeMillis();
            }
        } catch (IOException failure) {
            // The log has records that the queues lack; recovery dispatches them.
            failed(failure);
            throw failure;
        }
        dispatcher.reportMisplaced();
        log.endsAt(batch.end());
    }

    /** Blocks until the group commit has reached an offset, or the end of a log that was truncated before it. */
    void awaitStored(long offset) throws IOException {
        if (!settings.syncFlush() || tracker.stored() >= offset) {
            return;
        }
        lock.lock();
        try {
            while (tracker.stored() < Math.min(offset, log.end())) {
                requireHealthy();
                committed.await(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a flush", stop);
        } finally {
            lock.unlock();
        }
    }

    private void requireHealthy() throws IOException {
        StoreRefused reason = failure();
        if (reason != null) {
            throw new IOException(reason.getMessage());
        }
    }

    private ConsumeQueue queueOf(PendingRecords records) {
        try {
            return queues.findOrCreate(records.topic(), records.queueId());
        } catch (IOException failure) {
            throw new StoreRefused(
                    StoreRefused.Reason.UNAVAILABLE,
                    "the message was not stored: " + failure.getMessage() + "; check the disk");
        }
    }

    private void admit() {
        long limit = settings.busyAfter().toNanos();
        long held = busyNanos();
        if (held > limit) {
            throw busy("a commit log write has been blocked for " + held / 1_000_000 + " ms");
        }
        long waiting = hasPendingGroup ? clock.monotonicNanos() - oldestPendingNanos : 0;
        if (waiting > limit) {
            throw busy("the disk has been busy for " + waiting / 1_000_000 + " ms with earlier messages");
        }
        if (queues.inMemory() > MAX_ENTRIES_IN_MEMORY) {
            throw busy("consume queue writes are failing, " + queues.inMemory() + " entries wait");
        }
    }

    /**
     * Acquires the lock with the busy timeout. Otherwise, while the disk blocks one send, all event loops would wait
     * here and none could respond that the broker is busy.
     */
    private void lockWithTimeout() {
        if (lock.tryLock()) {
            return;
        }
        long limit = settings.busyAfter().toNanos();
        try {
            if (!lock.tryLock(Math.max(0, limit - busyNanos()), TimeUnit.NANOSECONDS)) {
                throw busy("earlier sends have held the commit log lock for " + limit / 1_000_000 + " ms");
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw busy("its thread was interrupted");
        }
    }

    private void refuseIfNeeded(Exemption exemption) {
        StoreRefused reason = exemption == Exemption.DISK_USAGE_AND_FENCE ? null : fence;
        if (reason == null) {
            reason = exemption == Exemption.NONE ? refusal() : failure();
        }
        if (reason != null) {
            throw reason;
        }
    }

    /** Why the disk accepts no messages at present; null if it does. */
    @Nullable
    StoreRefused refusal() {
        StoreRefused reason = failure();
        return reason == null ? refusal : reason;
    }

    /** Why the role accepts no messages; null on a master. */
    @Nullable
    StoreRefused fenced() {
        return fence;
    }

    private @Nullable StoreRefused failure() {
        StoreRefused reason = broken;
        return reason != null ? reason : closed ? closedNow() : suspension;
    }

    private static StoreRefused busy(String reason) {
        return new StoreRefused(
                StoreRefused.Reason.BUSY,
                "[PC_SYNCHRONIZED]broker busy: " + reason + "; retry, or send to another broker");
    }

    static StoreRefused closedNow() {
        return new StoreRefused(StoreRefused.Reason.CLOSED, "the store is stopping; send to another broker");
    }

    StoreRefused unavailable(IOException failure) {
        return new StoreRefused(
                StoreRefused.Reason.UNAVAILABLE,
                "the log in " + settings.commitLog() + " cannot be written: " + failure
                        + "; check the disk or free space on it, writes resume automatically");
    }

    /** Stops all writes for good, because the state of the data on disk is unknown. */
    void failed(IOException failure) {
        broken = new StoreRefused(
                StoreRefused.Reason.UNAVAILABLE,
                "commit log flush failed: " + failure
                        + "; sends are rejected. Check the disk, then restart the broker");
    }

    /**
     * Rejects appends until {@link #resumeAppends()} and fails the waiting ones, because the disk does not accept
     * written data. The log no longer grows once this method returns.
     *
     * @return the reason for the rejections
     */
    StoreRefused suspendAppends(IOException failure) {
        StoreRefused reason = unavailable(failure);
        suspension = reason;
        // Waits for an append in progress.
        long end = mark().end();
        tracker.failAfter(settings.syncFlush() ? tracker.stored() : end, reason);
        return reason;
    }

    /** Accepts appends again, after all pending data has been flushed. */
    void resumeAppends() {
        suspension = null;
    }

    /** Waits for the given time or until the store is closed. Returns false if it was already closed. */
    boolean pause(Duration time) throws InterruptedException {
        lock.lock();
        try {
            boolean open = !closed;
            long left = time.toNanos();
            while (!closed && left > 0) {
                left = work.awaitNanos(left);
            }
            return open;
        } finally {
            lock.unlock();
        }
    }

    private Appended write(PendingRecords records, ConsumeQueue queue, Exemption exemption) throws IOException {
        return exemption == Exemption.NONE
                ? write(records, queue)
                : log.reserve().supply(() -> write(records, queue));
    }

    private Appended write(PendingRecords records, ConsumeQueue queue) throws IOException {
        int total = 0;
        for (int i = 0; i < records.count(); i++) {
            total = Math.addExact(total, records.size(i));
        }
        if (total > settings.longestRecord()) {
            throw new StoreRefused(
                    StoreRefused.Reason.ILLEGAL,
                    "the batch was not stored: it takes " + total + " bytes; a segment of the log holds "
                            + settings.longestRecord());
        }
        if (records.isOfBatchTopic()) {
            queues.requireBatched(queue);
        }
        Segment segment = segmentFor(total);
        long at = log.end();
        WriteBuffer staging = stagingFor(segment, at, total);
        long wall = clock.wallMillis();
        long millis = lastStoreMillis - wall > MAX_CLOCK_REGRESSION_MILLIS ? wall : Math.max(lastStoreMillis, wall);
        lastStoreMillis = millis;
        Appended appended = Appended.of(records, at, queue.next(), millis);
        queue.ensureCapacity(records.count());
        records.write(staging.bytes(), staging.index(at), queue.next(), at, millis);
        complete(staging, total);
        dispatcher.dispatch(queue, records, at, millis);
        if (records instanceof KeyedRecords batch) {
            keys.appended(batch.keysAt(at, millis));
        }
        lastRecord = at + total - records.size(records.count() - 1);
        log.endsAt(at + total);
        return appended;
    }

    /** Returns the segment that can hold a size at the end of the log. A full one is closed with a blank record. */
    private Segment segmentFor(int size) throws IOException {
        long end = log.end();
        Segment segment = log.segmentFor(end);
        int left = (int) (segment.end() - end);
        if (size + RecordFormat.BLANK_BYTES <= left) {
            return segment;
        }
        WriteBuffer staging = stagingFor(segment, end, RecordFormat.BLANK_BYTES);
        staging.bytes().putLong(staging.index(end), ((long) left << 32) | (RecordFormat.BLANK & 0xFFFF_FFFFL));
        complete(staging, RecordFormat.BLANK_BYTES);
        log.endsAt(segment.end());
        return log.segmentFor(segment.end());
    }

    /** Returns the buffer in which to encode the records for an offset. */
    private WriteBuffer stagingFor(Segment segment, long at, int size) throws IOException {
        if (!settings.syncFlush()) {
            return emptyBuffer(segment, at, size);
        }
        WriteBuffer last = staged.peekLast();
        if (last != null && last.hasCapacityFor(segment, at, size)) {
            return last;
        }
        if (stagedBytes + size > MAX_STAGED_BYTES && stagedBytes > 0) {
            throw busy(stagedBytes + " bytes wait for the disk");
        }
        WriteBuffer added = emptyBuffer(segment, at, size);
        staged.add(added);
        return added;
    }

    private WriteBuffer emptyBuffer(Segment segment, long at, int size) {
        WriteBuffer reusable = size <= STAGING_BYTES ? spare.poll() : null;
        return reusable == null
                ? new WriteBuffer(Math.max(STAGING_BYTES, size), segment, at)
                : reusable.restart(segment, at);
    }

    private void keepForReuse(WriteBuffer staging) {
        if (staging.capacity() == STAGING_BYTES && spare.size() < 2) {
            spare.add(staging);
        }
    }

    /** Writes newly encoded records, or adds them to the next group commit. */
    private void complete(WriteBuffer staging, int size) throws IOException {
        staging.add(size);
        if (settings.syncFlush()) {
            if (stagedBytes == 0) {
                beginGroup();
            }
            stagedBytes += size;
            return;
        }
        try {
            staging.append();
        } finally {
            keepForReuse(staging);
        }
    }

    private void beginGroup() {
        firstStagedNanos = clock.monotonicNanos();
        if (!hasPendingGroup) {
            oldestPendingNanos = firstStagedNanos;
            hasPendingGroup = true;
        }
        if (idle) {
            work.signal();
        }
    }

    /**
     * Waits for the next group to flush.
     *
     * @return null if the store is closed and nothing is left
     */
    @Nullable
    Group take() throws InterruptedException {
        lock.lock();
        try {
            while (stagedBytes == 0) {
                hasPendingGroup = false;
                if (closed) {
                    return null;
                }
                idle = true;
                work.await();
                idle = false;
            }
            Group group = new Group(List.copyOf(staged), log.end());
            oldestPendingNanos = firstStagedNanos;
            staged.clear();
            stagedBytes = 0;

            return group;
        } finally {
            lock.unlock();
        }
    }

    /** Takes back the buffers of a group for reuse. */
    void recycle(Group group) {
        lock.lock();
        try {
            group.staged().forEach(this::keepForReuse);
            committed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Rejects further appends. Those already accepted are still flushed. */
    void close() {
        lock.lock();
        try {
            closed = true;
            work.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records that are flushed together.
     *
     * @param end the log offset after them
     */
    record Group(List<WriteBuffer> staged, long end) {}

    void configure(StoreSettings next) {
        settings = next;
    }
}
