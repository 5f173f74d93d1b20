package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.batch.PlainBatch;
import io.pharos.store.internal.file.DiskSpace;
import io.pharos.store.internal.file.StoreDirectory;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.queue.ConsumeQueue;
import io.pharos.store.internal.queue.Expiry;
import io.pharos.store.internal.queue.Queues;
import io.pharos.store.internal.queue.TopicExpiry;
import io.pharos.store.internal.recovery.StoreLoader;
import io.pharos.store.internal.replica.AckPolicy;
import io.pharos.store.internal.replica.ReplicaLog;
import io.pharos.store.internal.tier.LocalTier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages on the disk: appended to one log, found by queue and offset. Thread-safe.
 *
 * <p>What {@link #append} has acknowledged under synchronous flush is there after any crash; nothing that was not
 * written whole is ever given out. The folder is the original's.
 */
public final class MessageStore implements AutoCloseable {
    /** As the message count of a read: only the limits on bytes and scanned entries apply. */
    public static final int NO_COUNT_LIMIT = -1;

    private static final Logger LOG = LoggerFactory.getLogger(MessageStore.class);
    private static final Duration WRITE_PERIOD = Duration.ofMillis(200);
    private static final Duration LOOK_PERIOD = Duration.ofSeconds(1);
    private static final Duration CHECKPOINT_PERIOD = Duration.ofSeconds(10);

    /** What a stop may take for consume queues that are not on the disk; the next start reads the log for the others. */
    private static final Duration WHOLE_CHECKPOINT = Duration.ofSeconds(10);

    private static final Duration OVERDUE_PERIOD = Duration.ofMillis(250);

    private volatile StoreSettings settings;
    private Scheduler.@Nullable Cancellation periodicFlush;
    private final StoreDirectory folder;
    private final CommitLog log;
    private final Queues queues;
    private final QueueReader reader;
    private final LogWriter writer;
    private final @Nullable GroupCommit commit;
    private final LogFlusher flusher;
    private final Checkpoints checkpoints;
    private final Retention retention;
    private final EventLoop flushing;
    private final EventLoop indexing;
    private final StoreReplica replica;
    private final TopicDeletion deletion;
    private volatile boolean clean;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final StoreLoader.Opened opened;

    private MessageStore(
            StoreSettings settings,
            StoreDirectory folder,
            StoreLoader.Opened opened,
            QueueReader reader,
            LogWriter writer,
            Retention retention,
            Clock clock) {
        this.settings = settings;
        this.folder = folder;
        this.opened = opened;
        this.reader = reader;
        this.writer = writer;
        this.retention = retention;
        log = opened.log();
        queues = opened.queues();
        flusher = new LogFlusher(log, settings, clock, writer);
        checkpoints = new Checkpoints(settings, opened, writer, flusher, clock);
        commit = settings.syncFlush() ? new GroupCommit(writer, log) : null;
        flushing = new EventLoop("store-flush");
        indexing = new EventLoop("store-index");
        deletion = new TopicDeletion(queues, writer, this::checkpoint);
        Truncation truncation = new Truncation(opened, writer, flusher, checkpoints, indexing);
        replica = new StoreReplica(
                opened, writer, flusher, retention, truncation, reader.corruptRecords(), settings, folder.crashed());
    }

    /** As the other, with the original's {@link RetentionSettings}. */
    public static MessageStore open(
            StoreSettings settings, ReadLimits limits, long memoryBytes, Clock clock, ArrivalListener arrivals)
            throws IOException {
        return open(settings, RetentionSettings.DEFAULT, limits, memoryBytes, clock, arrivals);
    }

    /**
     * Opens a folder, and puts right what a crash has left.
     *
     * @param memoryBytes what lies no further than this from the log's end is read as if from memory
     * @param arrivals hears of messages that may be read
     * @throws IOException naming the file and the remedy, when the folder cannot be used
     */
    public static MessageStore open(
            StoreSettings settings,
            RetentionSettings retention,
            ReadLimits limits,
            long memoryBytes,
            Clock clock,
            ArrivalListener arrivals)
            throws IOException {
        return open(settings, retention, limits, memoryBytes, clock, arrivals, DiskSpace.system());
    }

    static MessageStore open(
            StoreSettings settings,
            RetentionSettings retention,
            ReadLimits limits,
            long memoryBytes,
            Clock clock,
            ArrivalListener arrivals,
            DiskSpace disk)
            throws IOException {
        return load(settings, retention, limits, memoryBytes, clock, arrivals, disk)
                .begin();
    }

    /** Opens a fenced store in which records after the last checkpoint stay hidden until the replicas confirm them. */
    public static MessageStore openUnconfirmed(
            StoreSettings settings,
            RetentionSettings retention,
            ReadLimits limits,
            long memoryBytes,
            Clock clock,
            ArrivalListener arrivals)
            throws IOException {
        MessageStore store = load(settings, retention, limits, memoryBytes, clock, arrivals, DiskSpace.system());
        store.replica.fence("the broker has no role yet; send to another broker");
        store.replica.policy(AckPolicy.CONFIRMED, settings.syncTimeout());
        store.reader.corruptRecords().expectRepairs();
        try {
            store.replica.keepCorruptionIn(settings.root().resolve("corrupt-from"));
            store.writer
                    .tracker()
                    .unconfirm(
                            Math.max(store.logStart(), store.opened.checkpoint().end()), store.queues.opened());
        } catch (IOException failure) {
            store.close();
            throw failure;
        }
        return store.begin();
    }

    private static MessageStore load(
            StoreSettings settings,
            RetentionSettings retention,
            ReadLimits limits,
            long memoryBytes,
            Clock clock,
            ArrivalListener arrivals,
            DiskSpace disk)
            throws IOException {
        long began = clock.monotonicNanos();
        StoreDirectory folder = StoreDirectory.open(settings.root(), settings.commitLog());
        try {
            Retention.deleteRest(settings.root());
            StoreLoader.Opened opened = new StoreLoader(settings.layout(), folder.crashed()).open();
            opened.report().forEach(line -> LOG.warn("store put right what=[{}]", line));
            LOG.info(
                    "store opened folder=[{}] crashed=[{}] from=[{}] to=[{}] recordsRead=[{}] millis=[{}]",
                    settings.root(),
                    folder.crashed(),
                    opened.log().start(),
                    opened.log().end(),
                    opened.records(),
                    (clock.monotonicNanos() - began) / 1_000_000);
            folder.markInUse();
            QueueReader reader = new QueueReader(opened.log(), opened.queues(), limits, memoryBytes);
            LogWriter writer = new LogWriter(opened, settings, clock, arrivals);
            Retention keeper = new Retention(settings, retention, opened, writer, disk, clock);
            return new MessageStore(settings, folder, opened, reader, writer, keeper, clock);
        } catch (IOException | RuntimeException failure) {
            folder.close();
            throw failure;
        }
    }

    private MessageStore begin() {
        retention.look();
        flushing.every(OVERDUE_PERIOD, () -> writer.tracker().expire(settings.syncTimeout()));
        if (commit != null) {
            commit.start();
        } else {
            periodicFlush = flushing.every(settings.flushInterval(), flusher::flushIfDue);
        }
        if (opened.records() > 0) {
            // What was read now is not read again after the next crash.
            indexing.execute(checkpoints::make);
        }
        // First, because a checkpoint takes its time, and the writer would have to create the segment.
        indexing.every(
                WRITE_PERIOD,
                new RepeatedWork("creating the next commit log segment failed, retrying", log::growAhead));
        indexing.every(
                WRITE_PERIOD,
                new RepeatedWork(
                        "consume queue write failed, retrying; the entries stay in memory", checkpoints::write));
        indexing.every(WRITE_PERIOD, opened.keys()::work);
        indexing.every(WRITE_PERIOD, () -> retention.step(checkpoints));
        indexing.every(LOOK_PERIOD, retention::look);
        indexing.every(CHECKPOINT_PERIOD, checkpoints::make);
        return this;
    }

    /** The commit log as bytes, for replication. */
    public ReplicaLog log() {
        return replica;
    }

    /** What a second tier needs. Not part of the public API. */
    public LocalTier localTier() {
        return new StoreTiering(log, queues, reader, retention);
    }

    /** What decides the age of messages. Not part of the public API. */
    public Expiry expiry() {
        return new StoreExpiry(queues, reader, retention);
    }

    /** Records that had to be read to open the folder, because the last checkpoint did not vouch for them. */
    public long recordsRead() {
        return opened.records();
    }

    /** What was put right when the folder was opened: a sentence each. */
    public List<String> report() {
        return opened.report();
    }

    /**
     * Stores a message.
     *
     * @param wait whether the future waits for the disk, where the store was told to do that at all; if not, it waits until the
     *     system has the message, which outlives the process
     * @return where it went; {@link Appended#durable()} is false when the disk did not have it in time. Completes
     *     exceptionally with {@link StoreRefused} when the disk failed meanwhile
     * @throws StoreRefused when it is not taken; nothing was stored then
     */
    public CompletableFuture<Appended> append(Message message, boolean wait) {
        return writer.append(MessageEncoding.of(List.of(message), settings), wait);
    }

    /** Stores messages of one queue together, one behind the other; all or none. See {@link #append}. */
    public CompletableFuture<Appended> appendAll(List<Message> messages, boolean wait) {
        return writer.append(MessageEncoding.of(messages, settings), wait);
    }

    /** As {@link #appendAll}, for a {@link PlainBatch}. Stores nothing and returns null for any other. Not part of the public API. */
    public @Nullable CompletableFuture<Appended> appendIfPlain(Message batch, List<String> specialNames, boolean wait) {
        PlainBatch plain = PlainBatch.of(batch, settings.storeHost(), specialNames);
        return plain == null ? null : writer.append(plain, wait);
    }

    /** Stores a record of broker state. As {@link #append} with waiting, but accepted above the disk usage limit. */
    public CompletableFuture<Appended> appendState(Message message) {
        return writer.append(MessageEncoding.of(List.of(message), settings), true, true);
    }

    /** The result of a readable record's append, with the state of its replication as it is now. */
    public Appended resultOf(MessageRecord record) {
        return Appended.of(record, writer.tracker().outcomeAt(record.physicalOffset() + record.size()));
    }

    /**
     * Reads messages of a queue. Old ones come from the disk, for which the caller waits.
     *
     * @param offset of the first wanted
     * @param most messages, at least 1
     * @param mostBytes of all; the first is given whatever its size
     * @throws IOException when it cannot be told what is there
     */
    public Found read(String topic, int queueId, long offset, int most, int mostBytes, TagFilter filter)
            throws IOException {
        Found found = reader.read(topic, queueId, offset, most, mostBytes, filter, true);
        queues.trim();
        return Objects.requireNonNull(found);
    }

    /** As {@link #read}, for threads that others wait for: null when the messages are likely on the disk alone. */
    public @Nullable Found readFromMemory(
            String topic, int queueId, long offset, int most, int mostBytes, TagFilter filter) throws IOException {
        Found found = reader.read(topic, queueId, offset, most, mostBytes, filter, false);
        queues.trim();
        return found;
    }

    /** The tags code at an offset; empty without a message, or if the queue is unopened. A new message's is in memory. */
    public OptionalLong tagsCode(String topic, int queueId, long offset) throws IOException {
        ConsumeQueue queue = queues.inUse(topic, queueId);
        return queue == null ? OptionalLong.empty() : reader.tagsCode(queue, offset);
    }

    /** Offset of a queue's first message; 0 for a queue without any. */
    public long minOffset(String topic, int queueId) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue == null ? 0 : reader.min(queue);
    }

    /** Offset behind a queue's last message; 0 for a queue without any. */
    public long maxOffset(String topic, int queueId) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue == null ? 0 : queue.readable();
    }

    /** The offset after the last message that a queue had when the store was opened; 0 for a newer queue. */
    public long endAtStart(String topic, int queueId) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue == null ? 0 : queue.endAtStart();
    }

    /** Whether there is a queue that nobody has used since the start: whoever does waits for the disk. */
    public boolean isUnopened(String topic, int queueId) {
        return queues.isUnopened(topic, queueId);
    }

    /** Whether there is a queue with or without messages. */
    public boolean hasQueue(String topic, int queueId) {
        // In this order: one that is opened meanwhile is in use by then.
        return queues.isUnopened(topic, queueId) || queues.inUse(topic, queueId) != null;
    }

    /** Exceeds the id of every queue of a topic. Queues that never had a message leave gaps. Not part of the public API. */
    public int queueIdLimit(String topic) {
        return queues.idLimit(topic);
    }

    /** Whether the message at an offset is likely in memory; false when there is none. */
    public boolean isInMemory(String topic, int queueId, long offset) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue != null && reader.isInMemory(queue, offset);
    }

    /** Whether what is at an offset of the log can be read without waiting for the disk. */
    public boolean isInMemory(long physicalOffset) {
        return !reader.mayBeOnDisk(physicalOffset);
    }

    /**
     * Finds an offset by store time.
     *
     * @param lower true: the first message at or after the time, the max offset when all are older; false: the last at or
     *     before it, the min offset when all are younger
     */
    public long offsetByTime(String topic, int queueId, long millis, boolean lower) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        queues.trim();
        return queue == null ? 0 : lower ? reader.firstSince(queue, millis) : reader.lastUntil(queue, millis);
    }

    /** When the message at an offset was stored, milliseconds since 1970; -1 when there is none. */
    public long storeTime(String topic, int queueId, long offset) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        queues.trim();
        return queue == null ? -1 : reader.storeMillis(queue, offset);
    }

    /**
     * When the oldest message of the log was stored, milliseconds since 1970; -1 when there is none, or the disk cannot read it.
     *
     * @throws java.io.UncheckedIOException when the disk does not answer
     */
    public long earliestTime() {
        return reader.withRecord(log.start(), MessageRecord::storeMillis, -1L);
    }

    /**
     * A copy of the record at an offset of the log; empty when none begins there, or the disk has damaged it.
     *
     * @throws java.io.UncheckedIOException when the disk does not answer
     */
    public Optional<MessageRecord> recordAt(long physicalOffset) {
        return reader.copyOf(physicalOffset);
    }

    /** The log offset before which messages, waiting ones too, belong to a deleted topic of this name; 0 for none. */
    public long begun(String topic) {
        return reader.begun(topic);
    }

    /**
     * Finds messages by key; those that were stored before this call are among them, but for what the disk has damaged, and
     * what is older than 10,000 messages of other keys that share the key's hash.
     *
     * @throws java.io.UncheckedIOException when the disk does not answer
     */
    public KeyMatches find(KeyQuery query) {
        KeySearch search = new KeySearch(reader, query, queues.begun(query.topic()));
        opened.keys().find(query.hash(), query.fromMillis(), query.toMillis(), search);
        return search.finish(opened.keys().last());
    }

    /** Why nothing is stored at present, and what to do; empty when messages are taken. */
    public Optional<StoreRefused> refusal() {
        return Optional.ofNullable(writer.refusal());
    }

    /** Why the broker's role accepts no messages; empty on a master. */
    public Optional<StoreRefused> fenced() {
        return Optional.ofNullable(writer.fenced());
    }

    /** Messages that were asked for since the start and not given out, because the disk has damaged them; 10,000 at most. */
    public int damagedMessages() {
        return reader.damaged();
    }

    /** Offset of the first byte of the log. */
    public long logStart() {
        return log.start();
    }

    /** Offset behind the last byte of the log. */
    public long logEnd() {
        return log.end();
    }

    /** Offset of the log up to which consumers may read. */
    public long readableTo() {
        return log.confirmed();
    }

    /** Offset up to which the log is on the disk. */
    public long flushedTo() {
        return flusher.flushedTo();
    }

    /** How long the append that is under way has been; 0 when none is. Milliseconds. */
    public long appendingMillis() {
        return writer.busyNanos() / 1_000_000;
    }

    /**
     * Changes the store host, flush timing, timeouts and read limits at run time.
     *
     * @param next must have the same paths, file sizes, delay levels and flush mode as the current settings
     */
    public synchronized void configure(StoreSettings next, ReadLimits limits, long memoryBytes) {
        if (next.syncFlush() != settings.syncFlush() || next.segmentBytes() != settings.segmentBytes()) {
            throw new IllegalArgumentException("flush mode and segment size cannot change while the store is open");
        }
        if (periodicFlush != null && !next.flushInterval().equals(settings.flushInterval())) {
            periodicFlush.cancel();
            periodicFlush = flushing.every(next.flushInterval(), flusher::flushIfDue);
        }
        settings = next;
        writer.configure(next);
        flusher.configure(next);
        reader.configure(limits, memoryBytes);
    }

    /** Keeps messages by other settings from now on. */
    public void retain(RetentionSettings settings) {
        retention.change(settings);
    }

    /** Applies the retention of single topics from now on. Not part of the public API. */
    public void expireBy(TopicExpiry topics) {
        reader.expireBy(topics);
        retention.expireBy(topics);
    }

    /** Deletes messages that are older than they have to be, whatever the hour; returns before it is done. */
    public void deleteExpired() {
        retention.deleteExpired();
    }

    /** How full the disk is, the fuller one when log and queues have two, in percent; -1 when that is not known. */
    public int diskPercent() {
        return retention.diskPercent();
    }

    /** Where and how messages are kept. */
    public StoreSettings settings() {
        return settings;
    }

    /** The topics that have queues, whether somebody still knows them or not. */
    public Set<String> topics() {
        return queues.topics();
    }

    /**
     * The entries of a queue, as they are.
     *
     * @param from offset of the first wanted; what lies before the first message is left out
     * @param most entries
     */
    public List<QueueEntry> entries(String topic, int queueId, long from, int most) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        queues.trim();
        return queue == null ? List.of() : reader.entries(queue, from, most);
    }

    /** Discards the messages that wait for a topic, which may have no queue yet. {@link #deleteQueues} then persists this. */
    public void beginAnew(String topic) {
        queues.beginAnew(topic);
    }

    /**
     * Forgets a topic's queues; its messages stay in the log until they are deleted there, but nobody finds them by key or
     * queue. A new topic of the name begins at offset 0. When this returns no crash brings the queues back. Waits for the disk.
     *
     * @param gone runs as soon as nobody finds the queues, for what else must not be left to a new topic of the name
     */
    public void deleteQueues(String topic, Runnable gone) throws IOException {
        deletion.delete(topic, gone);
    }

    /** Replays the deletion of a topic at an offset of the log. Queues created since then stay. Waits for the disk. */
    public void deleteQueuesBefore(String topic, long logOffset) throws IOException {
        deletion.deleteBefore(topic, logOffset);
    }

    /** Brings everything to the disk and notes it, so that a start after a crash begins here; false when that failed. */
    boolean checkpoint() {
        return checkpoints.makeWhole(WHOLE_CHECKPOINT);
    }

    /** As {@link #checkpoint()}, with as much of the queues as there is time for. */
    boolean checkpoint(BooleanSupplier hasTime) {
        return checkpoints.tryToMake(hasTime, hasTime);
    }

    /** Stores nothing more, brings everything to the disk and lets go of the folder. Safe to call again. */
    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        writer.close();
        try {
            if (commit != null) {
                commit.join();
            }
            writer.tracker().failAfter(0, LogWriter.closedNow());
            flushing.close();
            indexing.close();
            opened.keys().close();
            if (checkpoints.makeWhole(WHOLE_CHECKPOINT)) {
                folder.markClean();
                clean = true;
            }
        } catch (IOException failure) {
            LOG.error("store not closed cleanly; recovery runs at the next startup", failure);
            // Whatever failed, messages get to the disk if it takes them.
            checkpoints.make();
        } catch (InterruptedException stop) {
            // The folder stays locked: somebody may still write.
            Thread.currentThread().interrupt();
            return;
        }
        letGo();
        LOG.info("store closed folder=[{}] end=[{}]", settings.root(), log.end());
    }

    /** Whether the store was closed with everything on the disk. */
    public boolean isClean() {
        return clean;
    }

    private void letGo() {
        try (folder;
                log) {
            queues.close();
        } catch (IOException failure) {
            LOG.warn("closing the store files failed folder=[{}]", settings.root(), failure);
        }
    }
}
