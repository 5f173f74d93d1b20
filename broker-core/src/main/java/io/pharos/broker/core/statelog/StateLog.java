package io.pharos.broker.core.statelog;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.StoreRefused;
import io.pharos.store.batch.SentBatch;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies confirmed commit log records to the {@link StateComponent}s: on a master, on a slave and after a restart alike.
 * A master reads back only what was appended through this class, so ordinary sends cost nothing. Thread-safe.
 */
public final class StateLog implements StateWriter, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateLog.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** How long records that nobody waits for are collected. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(4);

    private final MessageStore store;
    private final ReplicaLog log;
    private final EventLoop thread;
    private final AppendedRanges ranges = new AppendedRanges();
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::offset));
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean batching = new AtomicBoolean();

    private final Components components = new Components();

    private final Snapshots snapshots;
    private final ApacheLogEnd apacheLogEnd;
    private volatile long applied;

    /** Every record before this offset is read. After it, only the ranges are. */
    private volatile long readAllTo = Long.MAX_VALUE;

    private volatile boolean hasWaiters;
    private volatile boolean running;
    private volatile @Nullable String unknownState;

    private record Waiter(long offset, CompletableFuture<Void> future) {}

    /** Creates a state log whose snapshots are in a directory. */
    public StateLog(MessageStore store, Path directory, FileOps files, EventLoop thread, Clock clock) {
        this.thread = thread;
        this.store = store;
        log = store.log();
        snapshots = new Snapshots(
                components, log, directory, files, clock, this::catchUp, offset -> applied = Math.min(applied, offset));
        components.onSnapshotDue = snapshots::writeSoon;
        apacheLogEnd = new ApacheLogEnd(directory.resolveSibling("apache-log-end"), files);
        components.isFromApache = apacheLogEnd::covers;
        log.pin(snapshots::replayFrom);
    }

    /** Adds a component, before {@link #start}. */
    public void register(StateComponent component) {
        components.add(component);
    }

    public GroupLevel level() {
        return components.level;
    }

    /** Why no more records are applied, if the log has one of a newer build; otherwise null. */
    public @Nullable String problem() {
        return unknownState;
    }

    /**
     * Sets what runs when the state may differ from that of the other replicas: a snapshot or a state record was lost, or the
     * master asks for a new copy. It runs before that state is written.
     */
    public void onStale(Runnable listener) {
        components.onStale = listener;
    }

    /** Makes the slaves copy this master's state. Completes when the request is confirmed. */
    public CompletableFuture<Appended> commitResync() {
        Message record =
                StateRecord.of(StateRecord.RESYNC, new byte[0], store.settings().storeHost());
        return track(() -> store.appendState(record));
    }

    /** Restores the snapshots and replays the confirmed records after them. */
    public void start() throws IOException {
        start(false);
    }

    /** The same for a store that Apache RocketMQ may have had last; see {@link WayBack.Fate}. */
    public void start(boolean isFromApache) throws IOException {
        components.lock.lock();
        try {
            apacheLogEnd.load(log.end());
            applied = snapshots.restore(isFromApache);
            catchUp();
        } finally {
            components.lock.unlock();
        }
        snapshots.writeMissing();
        running = true;
        log.onAdvance(this::advanced);
        signal();
    }

    /** The broker is about to append as a master. The log must be fenced. */
    public void lead() throws IOException {
        setMasterIsApache(false);
        readAllTo = log.end();
        if (isAheadOf(log.end())) {
            components.onStale.run();
        }
        rewind();
    }

    /** Sets where the next records come from; see {@link WayBack.Fate#ENDS}. */
    public void setMasterIsApache(boolean isApache) throws IOException {
        if (isApache) {
            apacheLogEnd.follow();
        } else {
            apacheLogEnd.stopFollowing(log.end());
        }
    }

    /** Whether the next records come from an Apache RocketMQ master. */
    public boolean isMasterApache() {
        return apacheLogEnd.isFollowing();
    }

    /** The broker is a slave from now on. The log must be fenced. */
    public void follow() {
        // A catch-up in progress still needs the ranges.
        components.lock.lock();
        try {
            readAllTo = Long.MAX_VALUE;
            ranges.clear();
        } finally {
            components.lock.unlock();
        }
        components.level.forgetAppended();
        failWaiters("the broker is no longer the master; send the request again");
    }

    /** Whether the state includes records from an offset on. */
    public boolean isAheadOf(long end) {
        components.lock.lock();
        try {
            return applied > end || components.all().stream().anyMatch(slot -> slot.from > end);
        } finally {
            components.lock.unlock();
        }
    }

    /** Resumes at the log's end if a snapshot or a truncation has left the state after it; false if not. */
    public boolean rewind() throws IOException {
        apacheLogEnd.truncated(log.end());
        boolean moved;
        components.lock.lock();
        try {
            moved = components.rewind(log.end()) || applied > log.end();
            applied = Math.min(applied, log.end());
        } finally {
            components.lock.unlock();
        }
        if (moved) {
            LOG.warn("broker state is newer than the commit log, resuming at its end offset=[{}]", log.end());
            snapshots.write();
        }
        return moved;
    }

    /** The offset up to which the log is applied. */
    public long appliedOffset() {
        return applied;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    /** Notifies all components that a topic was deleted. Only for use inside {@link StateComponent#apply}. */
    public void topicDeleted(String topic, long offset) {
        components.topicDeleted(topic, offset);
    }

    /** Appends the first record of an epoch, which no component applies. */
    public void appendMarker() {
        var unused = store.appendState(
                StateRecord.of(StateRecord.EPOCH, new byte[0], store.settings().storeHost()));
    }

    /** The records of a component whose callers wait for each change. */
    public ChangeLog changesOf(StateComponent component) {
        return new ChangeLog(this, component, store);
    }

    @Override
    public CompletableFuture<Appended> commit(StateComponent component, byte[] change) {
        requireLevel(component);
        return appendRecord(component, change);
    }

    @Override
    public CompletableFuture<Appended> commitDirectly(StateComponent component, byte[] change) {
        requireLevel(component);
        Message record = StateRecord.of(component, change, store.settings().storeHost());
        return track(() -> store.appendState(record), true);
    }

    /** Appends a change to a master's fenced log, and returns the log's end. The group must use the component's level. */
    public long appendLast(StateComponent component, byte[] change) {
        Message record = StateRecord.of(component, change, store.settings().storeHost());
        var unused = inRange(() -> store.appendLastState(record));
        return log.end();
    }

    @Override
    public void requireLevel(StateComponent component) {
        if (!component.isOptional()) {
            requireLevel(component.featureLevel());
        }
    }

    /**
     * Raises the group's level, for records that only newer builds understand. Throws {@link StoreRefused} if a replica
     * is too old.
     */
    public void requireLevel(int level) {
        components.level.raiseTo(level, record -> {
            var unused = appendRecord(components.level, record);
        });
    }

    private CompletableFuture<Appended> appendRecord(StateComponent component, byte[] change) {
        Message record = StateRecord.of(component, change, store.settings().storeHost());
        return track(() -> store.appendState(record));
    }

    @Override
    public CompletableFuture<Appended> append(Message message, boolean wait) {
        return track(() -> store.append(message, wait));
    }

    @Override
    public CompletableFuture<Appended> appendCopy(Message message) {
        return track(() -> store.appendCopy(message, false));
    }

    @Override
    public CompletableFuture<Appended> appendUnapplied(Message message, boolean wait) {
        return inRange(() -> store.append(message, wait));
    }

    @Override
    public void appendAllUnapplied(List<Message> messages) {
        var unused = inRange(() -> store.appendAll(messages, false));
    }

    /** As {@link #appendUnapplied}, for the messages of a producer's batch. */
    public CompletableFuture<Appended> appendBatchUnapplied(List<Message> messages, boolean wait) {
        return appendBatchUnapplied(messages, null, wait);
    }

    /** As the other {@code appendBatchUnapplied}, for a batch that its producer may have packed. */
    public CompletableFuture<Appended> appendBatchUnapplied(
            List<Message> messages, @Nullable SentBatch sent, boolean wait) {
        return inRange(() -> store.appendBatch(messages, sent, wait));
    }

    private CompletableFuture<Appended> inRange(Supplier<CompletableFuture<Appended>> append) {
        return inRange(ranges.open(log::end), append);
    }

    private CompletableFuture<Appended> inRange(
            AppendedRanges.Range range, Supplier<CompletableFuture<Appended>> append) {
        try {
            return append.get();
        } finally {
            range.closeAt(log.end());
        }
    }

    private CompletableFuture<Appended> track(Supplier<CompletableFuture<Appended>> append) {
        return track(append, false);
    }

    private CompletableFuture<Appended> track(Supplier<CompletableFuture<Appended>> append, boolean directly) {
        AppendedRanges.Range range = ranges.open(log::end);
        CompletableFuture<Appended> stored = inRange(range, append);
        CompletableFuture<Appended> result = new CompletableFuture<>();
        var unused = stored.whenComplete((appended, failure) -> {
            if (appended == null) {
                result.completeExceptionally(failure);
            } else if (!appended.durable()) {
                result.completeExceptionally(unavailable("the disk did not flush the record in time; try again"));
            } else {
                if (directly) {
                    applyIfAlone(range, appended);
                }
                completeWhenApplied(appended, result);
            }
        });
        return result;
    }

    /** Applies a confirmed record on this thread, unless that means waiting for the lock or applying other records first. */
    private void applyIfAlone(AppendedRanges.Range range, Appended record) {
        long end = record.endOffset();
        if (!running || !components.lock.tryLock()) {
            return;
        }
        try {
            if (unknownState == null && applied >= readAllTo && end <= log.confirmed() && ranges.removeIfFirst(range)) {
                read(record.physicalOffset(0), end);
            }
        } catch (IOException failure) {
            // The state thread repeats the read, and reports the failure.
            signal();
        } finally {
            components.lock.unlock();
        }
    }

    private void completeWhenApplied(Appended appended, CompletableFuture<Appended> result) {
        var unused = appliedTo(appended.endOffset()).whenComplete((done, failure) -> {
            if (failure == null) {
                result.complete(appended);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    @Override
    public CompletableFuture<Void> applied() {
        return appliedTo(log.end());
    }

    /** Completes once the records before a log offset have been applied. */
    public CompletableFuture<Void> appliedTo(long offset) {
        if (applied >= offset) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter = new Waiter(offset, new CompletableFuture<>());
        synchronized (waiters) {
            waiters.add(waiter);
            hasWaiters = true;
        }
        signal();
        return waiter.future;
    }

    /** Runs on every append. */
    private void advanced() {
        boolean isBehind = applied < log.confirmed();
        // Another thread than the state thread may have applied what a waiter needs.
        if (hasWaiters || (isBehind && applied < readAllTo)) {
            signal();
        } else if (isBehind && !ranges.isEmpty() && !batching.get() && !batching.getAndSet(true)) {
            try {
                thread.schedule(BATCH_DELAY, () -> {
                    batching.set(false);
                    work();
                });
            } catch (RejectedExecutionException closed) {
                batching.set(false);
            }
        }
    }

    private void signal() {
        if (running && !scheduled.getAndSet(true)) {
            try {
                thread.execute(this::work);
            } catch (RejectedExecutionException closed) {
                scheduled.set(false);
                failWaiters("the broker is stopping; send to another broker");
            }
        }
    }

    private void work() {
        scheduled.set(false);
        try {
            catchUp();
        } catch (IOException failure) {
            if (unknownState != null) {
                failWaiters(String.valueOf(failure.getMessage()));
                return;
            }
            LOG.error("commit log read failed, broker state is not up to date offset=[{}]", applied, failure);
            thread.schedule(RETRY, this::signal);
        }
        pollWaiters(applied).forEach(waiter -> waiter.future.complete(null));
    }

    /** Applies all confirmed records, and returns their end. */
    public long catchUp() throws IOException {
        components.lock.lock();
        try {
            if (unknownState != null) {
                throw new IOException(unknownState);
            }
            long confirmed = log.confirmed();
            if (applied < Math.min(confirmed, readAllTo)) {
                read(applied, Math.min(confirmed, readAllTo));
            }
            for (long[] range : ranges.take(confirmed)) {
                read(range[0], range[1]);
            }
            applied = Math.max(applied, confirmed);
            return applied;
        } finally {
            components.lock.unlock();
        }
    }

    private void read(long from, long to) throws IOException {
        if (to <= applied) {
            return;
        }
        applied = Math.max(applied, from);
        try {
            log.scan(applied, to, record -> {
                components.dispatch(record);
                applied = record.physicalOffset() + record.size();
            });
        } catch (UnknownStateException newer) {
            unknownState = newer.getMessage();
            LOG.error("broker state is no longer updated reason=[{}]", newer.getMessage());
            throw new IOException(newer.getMessage(), newer);
        } catch (IOException failure) {
            // The ranges are gone, so the retry reads everything.
            readAllTo = Math.max(readAllTo, log.end());
            throw failure;
        }
        applied = to;
    }

    private List<Waiter> pollWaiters(long offset) {
        List<Waiter> reached = new ArrayList<>();
        synchronized (waiters) {
            while (!waiters.isEmpty() && waiters.element().offset <= offset) {
                reached.add(waiters.remove());
            }
            hasWaiters = !waiters.isEmpty();
        }
        return reached;
    }

    private void failWaiters(String reason) {
        pollWaiters(Long.MAX_VALUE).forEach(waiter -> waiter.future.completeExceptionally(unavailable(reason)));
    }

    private static StoreRefused unavailable(String reason) {
        return new StoreRefused(StoreRefused.Reason.UNAVAILABLE, reason);
    }

    /** Stops applying records, and writes the last snapshots. The store must still be open. */
    @Override
    public void close() throws IOException {
        thread.close();
        try {
            if (running) {
                log.flush();
                snapshots.write();
            }
        } finally {
            failWaiters("the broker is stopping; send to another broker");
        }
    }
}
