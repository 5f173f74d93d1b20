package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 * Appends to the log: one at a time, on the thread that asks. Records are put together in memory of our own ({@link
 * Staging}). When nobody waits for the disk, they are written at once and may be read; when somebody does, {@link
 * GroupCommit} writes them. Never through the mapping that readers have: each page that is dirtied there stops all cores
 * when it goes to the disk, and takes its whole large page along.
 */
final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private static final int STAGING_BYTES = 4 * 1024 * 1024;
    private static final long MOST_STAGED_BYTES = 64L * 1024 * 1024;

    /** A clock that goes back further than this takes store times along: it was wrong before. */
    private static final long MOST_BACK_MILLIS = 1_000;

    /** Consume queue entries that may wait for their files: 80 MB. */
    private static final long MOST_ENTRIES_IN_MEMORY = 4_000_000;

    private final CommitLog log;
    private final Queues queues;
    private volatile StoreSettings settings;
    private final Clock clock;
    private final ArrivalListener arrivals;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();

    // Guarded by the lock.
    private final Deque<Staging> staged = new ArrayDeque<>();
    private final Deque<Staging> spare = new ArrayDeque<>();
    private List<Pending> pending = new ArrayList<>();
    private long stagedBytes;
    private boolean idle;

    /** Store times go back behind this only with a clock that was far ahead. */
    private long lastStoreMillis;

    private long lastRecord;

    private volatile @Nullable StoreRefused refusal;
    private volatile @Nullable StoreRefused stuck;
    private volatile @Nullable StoreRefused broken;
    private volatile long busySince;
    private volatile boolean busy;
    private volatile long oldestPendingNanos;
    private volatile boolean waited;
    private volatile boolean closed;
    private volatile boolean unheard;

    LogWriter(StoreOpening.Opened opened, StoreSettings settings, Clock clock, ArrivalListener arrivals) {
        this.log = opened.log();
        this.queues = opened.queues();
        this.lastStoreMillis = opened.end().storeMillis();
        this.lastRecord = opened.end().lastRecord();
        this.settings = settings;
        this.clock = clock;
        this.arrivals = arrivals;
    }

    /** How far the log is. */
    Mark mark() {
        lock.lock();
        try {
            return new Mark(log.end(), lastStoreMillis, lastRecord);
        } finally {
            lock.unlock();
        }
    }

    /** Does something that takes no time while the log and its queues stay as they are. */
    boolean whileNobodyAppends(BooleanSupplier action) {
        lock.lock();
        try {
            return action.getAsBoolean();
        } finally {
            lock.unlock();
        }
    }

    /** Refuses all that comes from now on; null takes it again. */
    void refuse(@Nullable StoreRefused why) {
        refusal = why;
    }

    /** What happened to the disk, after which nothing is written any more; null when all is well. */
    @Nullable
    StoreRefused broken() {
        return broken;
    }

    /** How long the append that is under way has been, in nanoseconds; 0 when none is. */
    long busyNanos() {
        return busy ? clock.monotonicNanos() - busySince : 0;
    }

    /**
     * Appends messages of one queue, one behind the other in one segment.
     *
     * @param wait whether the future is to complete only when they are on the disk, where the store does that at all; in any
     *     case not before a killed process would leave them behind
     * @throws StoreRefused when they are not taken; nothing was appended then
     */
    CompletableFuture<Appended> append(List<Draft> drafts, boolean wait) {
        refuseIfNeeded();
        admit();
        ConsumeQueue queue = queueOf(drafts.get(0).message());
        CompletableFuture<Appended> future;
        long next;
        takeTurn();
        try {
            busySince = clock.monotonicNanos();
            busy = true;
            refuseIfNeeded();
            if (queue.isDead()) {
                // Its topic was deleted this moment and begins anew.
                queue = queueOf(drafts.get(0).message());
            }
            Appended appended = write(drafts, queue);
            next = queue.next();
            if (settings.syncFlush()) {
                future = hand(appended, queue, next, wait);
            } else {
                log.confirmedTo(log.end());
                queue.publish(next);
                future = CompletableFuture.completedFuture(appended);
            }
        } catch (IOException failure) {
            // Nothing has changed: the next one may find the disk in a better state.
            throw unavailable(failure);
        } finally {
            busy = false;
            lock.unlock();
        }
        if (!settings.syncFlush()) {
            announce(queue, next);
        }
        return future;
    }

    /** Says that a queue can be read up to an offset. That nobody can hear it changes nothing: the messages are stored. */
    void announce(ConsumeQueue queue, long next) {
        try {
            arrivals.arrived(queue.name().topic(), queue.name().queueId(), next);
        } catch (RuntimeException failure) {
            if (!unheard) {
                LOG.error("arrival of messages not heard, said once queue=[{}]", queue.name(), failure);
            }
            unheard = true;
        }
    }

    private ConsumeQueue queueOf(Message message) {
        try {
            return queues.findOrCreate(message.topic(), message.queueId());
        } catch (IOException failure) {
            throw new StoreRefused(
                    StoreRefused.Reason.UNAVAILABLE,
                    "the message was not stored: " + failure.getMessage() + "; see to the disk");
        }
    }

    private void admit() {
        long limit = settings.busyAfter().toNanos();
        long held = busyNanos();
        if (held > limit) {
            throw busy("an append has been under way for " + held / 1_000_000 + " ms");
        }
        long waiting = waited ? clock.monotonicNanos() - oldestPendingNanos : 0;
        if (waiting > limit) {
            throw busy("the disk has been taking " + waiting / 1_000_000 + " ms for what was sent before");
        }
        if (queues.inMemory() > MOST_ENTRIES_IN_MEMORY) {
            throw busy("the disk does not take the consume queues, " + queues.inMemory() + " entries wait");
        }
    }

    /**
     * Takes the lock. While the disk keeps one sender in it others wait no longer than a message may: all event loops would
     * stand here, and nobody be left to say that the broker is busy.
     */
    private void takeTurn() {
        if (lock.tryLock()) {
            return;
        }
        long limit = settings.busyAfter().toNanos();
        try {
            if (!lock.tryLock(Math.max(0, limit - busyNanos()), TimeUnit.NANOSECONDS)) {
                throw busy("those before it have had the log for " + limit / 1_000_000 + " ms");
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw busy("its thread was told to stop");
        }
    }

    private void refuseIfNeeded() {
        StoreRefused why = refusal();
        if (why != null) {
            throw why;
        }
    }

    /** Why nothing is taken at present; null when messages are. */
    @Nullable
    StoreRefused refusal() {
        StoreRefused why = broken;
        if (why == null) {
            why = closed ? closedNow() : stuck;
        }
        return why == null ? refusal : why;
    }

    private static StoreRefused busy(String why) {
        return new StoreRefused(
                StoreRefused.Reason.BUSY, "[PC_SYNCHRONIZED]broker busy: " + why + "; try again, or another broker");
    }

    private static StoreRefused closedNow() {
        return new StoreRefused(StoreRefused.Reason.CLOSED, "the store is stopping; send to another broker");
    }

    private StoreRefused unavailable(IOException failure) {
        return new StoreRefused(
                StoreRefused.Reason.UNAVAILABLE,
                "the log in " + settings.commitLog() + " cannot be written: " + failure
                        + "; see to the disk or make room on it, writing goes on by itself");
    }

    /** Ends all writing: what happened to the disk is not known any more. */
    void failed(IOException failure) {
        broken = new StoreRefused(
                StoreRefused.Reason.UNAVAILABLE,
                "the log cannot be brought to the disk: " + failure + "; see to the disk and start the broker again");
    }

    /**
     * Refuses all that comes until {@link #goOn()}, and answers those who wait: the disk does not take what was written. When
     * this returns the log does not grow any more.
     *
     * @return why
     */
    StoreRefused hold(IOException failure) {
        StoreRefused why = unavailable(failure);
        stuck = why;
        lock.lock();
        try {
            pending.forEach(item -> item.fail(why));
        } finally {
            lock.unlock();
        }
        return why;
    }

    /** The disk has taken everything that was held. */
    void goOn() {
        stuck = null;
    }

    /** Waits a while, or until the store is closed; false when it was closed before. */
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

    private Appended write(List<Draft> drafts, ConsumeQueue queue) throws IOException {
        int total = 0;
        for (Draft draft : drafts) {
            total = Math.addExact(total, draft.size());
        }
        if (total > settings.longestRecord()) {
            throw new StoreRefused(
                    StoreRefused.Reason.ILLEGAL,
                    "the batch was not stored: it takes " + total + " bytes; a segment of the log holds "
                            + settings.longestRecord());
        }
        Segment segment = segmentFor(total);
        long at = log.end();
        Staging staging = stagingFor(segment, at, total);
        ByteBuffer target = staging.bytes();
        int index = staging.index(at);
        long wall = clock.wallMillis();
        long millis = lastStoreMillis - wall > MOST_BACK_MILLIS ? wall : Math.max(lastStoreMillis, wall);
        lastStoreMillis = millis;
        long[] offsets = new long[drafts.size()];
        long first = queue.next();
        queue.makeRoom(offsets.length);
        int queued = 0;
        for (int i = 0; i < offsets.length; i++) {
            Draft draft = drafts.get(i);
            offsets[i] = at;
            draft.write(target, index, draft.isQueued() ? first + queued++ : 0, at, millis);
            at += draft.size();
            index += draft.size();
        }
        complete(staging, total);
        for (int i = 0; i < offsets.length; i++) {
            if (drafts.get(i).isQueued()) {
                queues.append(
                        queue,
                        offsets[i],
                        drafts.get(i).size(),
                        drafts.get(i).queueCode().at(millis));
            }
        }
        lastRecord = offsets[offsets.length - 1];
        log.endsAt(at);
        return new Appended(offsets, first, millis, total, true);
    }

    /** The segment with room for some bytes at the log's end; a full one is closed with a blank record. */
    private Segment segmentFor(int size) throws IOException {
        long end = log.end();
        Segment segment = log.segmentFor(end);
        int left = (int) (segment.end() - end);
        if (size + RecordFormat.BLANK_BYTES <= left) {
            return segment;
        }
        Staging staging = stagingFor(segment, end, RecordFormat.BLANK_BYTES);
        staging.bytes().putLong(staging.index(end), ((long) left << 32) | (RecordFormat.BLANK & 0xFFFF_FFFFL));
        complete(staging, RecordFormat.BLANK_BYTES);
        log.endsAt(segment.end());
        return log.segmentFor(segment.end());
    }

    /** Where records are put together that are to be at an offset. */
    private Staging stagingFor(Segment segment, long at, int size) throws IOException {
        if (!settings.syncFlush()) {
            segment.reserve(segment.index(at), size + RecordFormat.BLANK_BYTES);
            return unused(segment, at, size);
        }
        Staging last = staged.peekLast();
        if (last != null && last.hasRoomFor(segment, at, size)) {
            return last;
        }
        if (stagedBytes + size > MOST_STAGED_BYTES && stagedBytes > 0) {
            throw busy(stagedBytes + " bytes wait for the disk");
        }
        Staging added = unused(segment, at, size);
        staged.add(added);
        return added;
    }

    private Staging unused(Segment segment, long at, int size) {
        Staging there = size <= STAGING_BYTES ? spare.poll() : null;
        return there == null ? new Staging(Math.max(STAGING_BYTES, size), segment, at) : there.restart(segment, at);
    }

    private void keep(Staging staging) {
        if (staging.capacity() == STAGING_BYTES && spare.size() < 2) {
            spare.add(staging);
        }
    }

    /** More records are ready: they are written, or go with the next group. */
    private void complete(Staging staging, int size) throws IOException {
        staging.add(size);
        if (settings.syncFlush()) {
            stagedBytes += size;
            return;
        }
        try {
            staging.write();
        } finally {
            keep(staging);
        }
    }

    private CompletableFuture<Appended> hand(Appended appended, ConsumeQueue queue, long next, boolean wait) {
        CompletableFuture<Appended> future = new CompletableFuture<>();
        long now = clock.monotonicNanos();
        if (pending.isEmpty() && !waited) {
            oldestPendingNanos = now;
            waited = true;
        }
        pending.add(new Pending(appended, queue, next, wait, future, now));
        if (idle) {
            work.signal();
        }
        return future;
    }

    /**
     * What is to be brought to the disk next; waits for it.
     *
     * @return null when the store is closed and nothing is left
     */
    @Nullable
    Group take() throws InterruptedException {
        lock.lock();
        try {
            while (pending.isEmpty()) {
                waited = false;
                if (closed) {
                    return null;
                }
                idle = true;
                work.await();
                idle = false;
            }
            Group group = new Group(List.copyOf(staged), pending, log.end());
            oldestPendingNanos = pending.get(0).sinceNanos();
            staged.clear();
            stagedBytes = 0;
            pending = new ArrayList<>();
            return group;
        } finally {
            lock.unlock();
        }
    }

    /** Takes back what a group was written from. */
    void recycle(Group group) {
        lock.lock();
        try {
            group.staged().forEach(this::keep);
        } finally {
            lock.unlock();
        }
    }

    /** Those who wait longer than a time, by the monotonic clock. */
    List<Pending> overdue(long nowNanos, long limitNanos) {
        lock.lock();
        try {
            return pending.stream()
                    .filter(item -> nowNanos - item.sinceNanos() >= limitNanos)
                    .toList();
        } finally {
            lock.unlock();
        }
    }

    /** Takes nothing more; what was taken is still brought to the disk. */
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
     * What is brought to the disk together.
     *
     * @param end of the log behind them
     */
    record Group(List<Staging> staged, List<Pending> pending, long end) {}

    /**
     * How far the log was at an instant.
     *
     * @param end of it
     * @param storeMillis of its last record
     * @param lastRecord where that begins, or one shortly before it; negative when none is known
     */
    record Mark(long end, long storeMillis, long lastRecord) {}

    void configure(StoreSettings next) {
        settings = next;
    }
}
