package io.pharos.store;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.batch.BatchPolicy;
import io.pharos.store.batch.PlainBatch;
import io.pharos.store.batch.SentBatch;
import io.pharos.store.batch.StoredBody;
import io.pharos.store.file.DiskReserve;
import io.pharos.store.file.DiskSpace;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.Expiry;
import io.pharos.store.queue.QueueSample;
import io.pharos.store.queue.Queues;
import io.pharos.store.queue.TopicExpiry;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.store.replica.AckPolicy;
import io.pharos.store.replica.ReplicaLog;
import io.pharos.store.tier.LocalTier;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores messages on disk: they are appended to one commit log, and found by queue and offset. Thread-safe.
 *
 * <p>A message that {@link #append} has acknowledged under synchronous flush survives any crash. A partly written
 * message is never delivered. The directory layout is that of Apache RocketMQ.
 */
public final class MessageStore implements AutoCloseable {
    /** As the message count of a read: only the limits on bytes and scanned entries apply. */
    public static final int NO_COUNT_LIMIT = -1;

    /** As {@link #NO_COUNT_LIMIT}, for a reader that unpacks the records of a batch topic itself. */
    public static final int WHOLE_BATCHES = -2;

    /**
     * As the message count of {@link #readFromMemory}: returns no message, and null only if the first one is on disk.
     */
    public static final int LOCATE_ONLY = -3;

    private final StoreParts parts;
    private final StoreLifecycle lifecycle;
    private final CommitLog log;
    private final Queues queues;
    private final QueueReader reader;
    private final LogWriter writer;
    private final Retention retention;
    private final StoreReplica replica;
    private final TopicDeletion deletion;
    private final StoreLoader.Opened opened;
    private volatile BatchPolicy batchPolicy = BatchPolicy.NONE;

    private MessageStore(StoreSettings settings, StoreParts parts) {
        this.parts = parts;
        opened = parts.opened();
        reader = parts.reader();
        writer = parts.writer();
        retention = parts.retention();
        log = opened.log();
        queues = opened.queues();
        lifecycle = new StoreLifecycle(parts, settings);
        deletion = new TopicDeletion(queues, writer, lifecycle::checkpoint);
        Truncation truncation =
                new Truncation(opened, writer, parts.flusher(), parts.checkpoints(), lifecycle.indexing());
        replica = new StoreReplica(
                opened,
                writer,
                parts.flusher(),
                retention,
                truncation,
                reader.corruptRecords(),
                settings,
                parts.directory());
    }

    /** Opens a store with Apache RocketMQ's default {@link RetentionSettings}. */
    public static MessageStore open(
            StoreSettings settings, ReadLimits limits, long memoryBytes, Clock clock, ArrivalListener arrivals)
            throws IOException {
        return open(settings, RetentionSettings.DEFAULT, limits, memoryBytes, clock, arrivals);
    }

    /**
     * Opens a store directory, and recovers it after a crash.
     *
     * @param memoryBytes data within this distance of the log's end is assumed to be in the page cache
     * @param arrivals notified when messages become readable
     * @throws IOException if the directory cannot be used; the message names the file and the remedy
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
        MessageStore store = new MessageStore(
                settings, StoreParts.load(settings, retention, limits, memoryBytes, clock, arrivals, disk));
        store.lifecycle.start();
        return store;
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
        MessageStore store = new MessageStore(
                settings,
                StoreParts.load(settings, retention, limits, memoryBytes, clock, arrivals, DiskSpace.system()));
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
        store.lifecycle.start();
        return store;
    }

    /** The commit log as bytes, for replication. */
    public ReplicaLog log() {
        return replica;
    }

    /** What tiered storage needs. */
    public LocalTier localTier() {
        return new StoreTiering(log, queues, reader, retention);
    }

    /** What decides the age of messages. */
    public Expiry expiry() {
        return new StoreExpiry(queues, reader, retention);
    }

    /** The number of records that were read at startup because the last checkpoint did not cover them. */
    public long recordsRead() {
        return opened.records();
    }

    /** The repairs made at startup, one sentence each. */
    public List<String> report() {
        return opened.report();
    }

    /**
     * Stores a message.
     *
     * @param wait whether the future waits for the flush, in synchronous flush mode. Otherwise it waits until the
     *     message is in the page cache, which survives a process crash
     * @return the message's position; {@link Appended#durable()} is false if the flush timed out. Completes
     *     exceptionally with {@link StoreRefused} if the disk fails meanwhile
     * @throws StoreRefused if the message is rejected; nothing was stored then
     */
    public CompletableFuture<Appended> append(Message message, boolean wait) {
        return writer.append(encoding().singles(List.of(message)), wait);
    }

    /** Stores messages of one queue consecutively and atomically. See {@link #append}. */
    public CompletableFuture<Appended> appendAll(List<Message> messages, boolean wait) {
        return writer.append(encoding().singles(messages), wait);
    }

    /** As {@link #appendAll}, for the messages of a producer's batch, which share a record on a batch topic. */
    public CompletableFuture<Appended> appendBatch(List<Message> messages, boolean wait) {
        return appendBatch(messages, null, wait);
    }

    /** As the other {@code appendBatch}. A batch topic keeps the producer's compression. */
    public CompletableFuture<Appended> appendBatch(List<Message> messages, @Nullable SentBatch sent, boolean wait) {
        return writer.append(encoding().batch(messages, sent), wait);
    }

    /**
     * As {@link #appendBatch}, for a {@link PlainBatch}. Stores nothing and returns null for any other.
     */
    public @Nullable CompletableFuture<Appended> appendIfPlain(Message batch, List<String> specialNames, boolean wait) {
        return appendIfPlain(batch, null, specialNames, wait);
    }

    /**
     * As the other {@code appendIfPlain}. A batch topic stores the body that the producer has packed, if there is one.
     */
    public @Nullable CompletableFuture<Appended> appendIfPlain(
            Message batch, @Nullable StoredBody asSent, List<String> specialNames, boolean wait) {
        PendingRecords plain = encoding().plainBatch(batch, asSent, specialNames);
        return plain == null ? null : writer.append(plain, wait);
    }

    private MessageEncoding encoding() {
        return new MessageEncoding(settings(), batchPolicy);
    }

    /**
     * Stores the messages of batch topics as such from now on.
     *
     * @param heapBytes for unpacked batches
     */
    public void batchBy(BatchPolicy policy, long heapBytes) {
        batchPolicy = policy;
        reader.batches().limitTo(heapBytes);
    }

    /** The heap that unpacked batches use now. */
    public long unpackedBatchBytes() {
        return reader.batches().usedBytes();
    }

    /** Stores a record of broker state. As {@link #append} with waiting, but accepted on a full disk. */
    public CompletableFuture<Appended> appendState(Message message) {
        return writer.append(encoding().singles(List.of(message)), true, Exemption.DISK_USAGE);
    }

    /** As {@link #appendState}, while a master's log is fenced, so that no other record can follow. */
    public CompletableFuture<Appended> appendLastState(Message message) {
        return writer.append(encoding().singles(List.of(message)), true, Exemption.DISK_USAGE_AND_FENCE);
    }

    /**
     * Stores a copy of a message that a consumer could not get past otherwise, such as a dead letter. As {@link #append}, but
     * accepted on a full disk while the reserve can spare it.
     */
    public CompletableFuture<Appended> appendCopy(Message message, boolean wait) {
        PendingRecords copy = encoding().singles(List.of(message));
        return writer.append(copy, wait, reserve().canSpare(copy.size(0)) ? Exemption.DISK_USAGE : Exemption.NONE);
    }

    /** The disk space that is kept for consumers. */
    public DiskReserve reserve() {
        return log.reserve();
    }

    /** The result of a readable record's append, with the state of its replication as it is now. */
    public Appended resultOf(MessageRecord record) {
        return Appended.of(record, writer.tracker().outcomeAt(reader.records().endOf(record)));
    }

    /**
     * Reads messages of a queue. Blocks on disk I/O for old messages.
     *
     * @param offset the queue offset of the first message
     * @param maxMessages at least 1, {@link #NO_COUNT_LIMIT} or {@link #WHOLE_BATCHES}
     * @param maxBytes the limit on the total size; the first message is returned whatever its size
     * @throws IOException if the queue's content cannot be determined
     */
    public Found read(String topic, int queueId, long offset, int maxMessages, int maxBytes, TagFilter filter)
            throws IOException {
        Found found = reader.read(topic, queueId, offset, maxMessages, maxBytes, filter, true);
        queues.trim();
        return Objects.requireNonNull(found);
    }

    /** As {@link #read}, for threads that must not block. Returns null if the messages are probably only on disk. */
    public @Nullable Found readFromMemory(
            String topic, int queueId, long offset, int maxMessages, int maxBytes, TagFilter filter)
            throws IOException {
        Found found = reader.read(topic, queueId, offset, maxMessages, maxBytes, filter, false);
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

    /** Offset after a queue's last message; 0 for a queue without any. */
    public long maxOffset(String topic, int queueId) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue == null ? 0 : queue.readable();
    }

    /** The offset after the last message that a queue had when the store was opened; 0 for a newer queue. */
    public long endAtStart(String topic, int queueId) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue == null ? 0 : queue.endAtStart();
    }

    /** Whether a queue exists but has not been opened since startup, so that the next access blocks on disk I/O. */
    public boolean isUnopened(String topic, int queueId) {
        return queues.isUnopened(topic, queueId);
    }

    /** Whether a queue exists, with or without messages. */
    public boolean hasQueue(String topic, int queueId) {
        // The order matters: a queue that is opened between the two checks is in use by the second.
        return queues.isUnopened(topic, queueId) || queues.inUse(topic, queueId) != null;
    }

    /** Exceeds the id of every queue of a topic. Queues that never had a message leave gaps. */
    public int queueIdLimit(String topic) {
        return queues.idLimit(topic);
    }

    /** Whether the message at an offset is likely in memory; false when there is none. */
    public boolean isInMemory(String topic, int queueId, long offset) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        return queue != null && reader.isInMemory(queue, offset);
    }

    /** Whether the record at a commit log offset can be read without disk I/O, and without unpacking a batch. */
    public boolean isInMemory(long physicalOffset) {
        return !reader.mayBeOnDisk(physicalOffset) && !reader.records().mayBeMember(physicalOffset);
    }

    /**
     * Finds an offset by store time.
     *
     * @param lower true: the first message at or after the time, the max offset when all are older; false: the last at
     *     or before it, the min offset when all are newer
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
     * The store time of the log's oldest message, in milliseconds since 1970; -1 if there is none or it is unreadable.
     *
     * @throws java.io.UncheckedIOException if the disk does not respond
     */
    public long earliestTime() {
        return reader.records().withRecord(log.start(), MessageRecord::storeMillis, -1L);
    }

    /**
     * Returns a copy of the record at a commit log offset; empty if none starts there or it is corrupt.
     *
     * @throws java.io.UncheckedIOException if the disk does not respond
     */
    public Optional<MessageRecord> recordAt(long physicalOffset) {
        return reader.copyOf(physicalOffset);
    }

    /** The log offset before which messages, waiting ones too, belong to a deleted topic of this name; 0 for none. */
    public long begun(String topic) {
        return reader.begun(topic);
    }

    /**
     * Finds messages by key. The search covers all messages stored before this call, except corrupt ones, unless
     * the result says that it is incomplete.
     *
     * @throws java.io.UncheckedIOException if the disk does not respond
     */
    public KeyMatches find(KeyQuery query) {
        KeySearch search = new KeySearch(reader, query, queues.begun(query.topic()));
        return search.in(opened.keys(), batchPolicy.isBatched(query.topic()));
    }

    /** One line for each background job whose last run has failed, with the cause. */
    public List<String> failingJobs() {
        return lifecycle.failingJobs();
    }

    /** Why messages are rejected at present, and what to do; empty if they are accepted. */
    public Optional<StoreRefused> refusal() {
        return Optional.ofNullable(writer.refusal());
    }

    /** Why the broker's role accepts no messages; empty on a master. */
    public Optional<StoreRefused> fenced() {
        return Optional.ofNullable(writer.fenced());
    }

    /** The number of corrupt messages that reads have skipped since startup, in at most 10,000 records. */
    public int damagedMessages() {
        return reader.skippedMessages();
    }

    /** Offset of the first byte of the log. */
    public long logStart() {
        return log.start();
    }

    /** Offset after the last byte of the log. */
    public long logEnd() {
        return log.end();
    }

    /** Offset of the log up to which consumers may read. */
    public long readableTo() {
        return log.confirmed();
    }

    /** Offset up to which the log is flushed. */
    public long flushedTo() {
        return parts.flusher().flushedTo();
    }

    /** The duration of the append in progress, in milliseconds; 0 if there is none. */
    public long appendingMillis() {
        return writer.busyNanos() / 1_000_000;
    }

    /**
     * Changes the store host, flush timing, timeouts and read limits at run time.
     *
     * @param next must have the same paths, file sizes, delay levels and flush mode as the current settings
     */
    public synchronized void configure(StoreSettings next, ReadLimits limits, long memoryBytes) {
        lifecycle.configure(next);
        reader.configure(limits, memoryBytes);
    }

    /** Changes the retention settings. */
    public void retain(RetentionSettings settings) {
        retention.change(settings);
    }

    /** Applies the retention of single topics from now on. */
    public void expireBy(TopicExpiry topics) {
        reader.expireBy(topics);
        retention.expireBy(topics);
    }

    /** Starts to delete expired messages, whatever the hour. Returns before the deletion is complete. */
    public void deleteExpired() {
        retention.deleteExpired();
    }

    /** The disk usage in percent, of the fuller disk if log and queues are on different ones; -1 if unknown. */
    public int diskPercent() {
        return retention.diskPercent();
    }

    /** The current settings. */
    public StoreSettings settings() {
        return lifecycle.settings();
    }

    /** The topics that have queues, whether they are still configured or not. */
    public Set<String> topics() {
        return queues.topics();
    }

    /**
     * Returns the raw entries of a consume queue.
     *
     * @param from the first queue offset; entries before the first message are omitted
     * @param maxEntries the maximum number of entries
     */
    public List<QueueEntry> entries(String topic, int queueId, long from, int maxEntries) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        queues.trim();
        return queue == null ? List.of() : reader.entries(queue, from, maxEntries);
    }

    /** Measures the newest records of a queue that are on the local disk. */
    public QueueSample sample(String topic, int queueId, int maxMessages) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        queues.trim();
        return queue == null ? QueueSample.NONE : reader.sample(queue, maxMessages);
    }

    /** Discards the messages that wait for a topic, which may have no queue yet. {@link #deleteQueues} then persists this. */
    public void beginAnew(String topic) {
        queues.beginAnew(topic, logEnd());
    }

    /**
     * Deletes a topic's queues. Its messages stay in the log until retention deletes them, but can no longer be found
     * by key or queue. A new topic of the same name starts at offset 0. Once this method returns, no crash brings the
     * queues back. Blocks on disk I/O.
     *
     * @param onRemoved runs as soon as the queues are unreachable, to remove other state that a new topic of the same
     *     name must not inherit
     */
    public void deleteQueues(String topic, Runnable onRemoved) throws IOException {
        deletion.delete(topic, onRemoved);
    }

    /** Replays the deletion of a topic at an offset of the log. Queues created since then stay. Waits for the disk. */
    public void deleteQueuesBefore(String topic, long logOffset) throws IOException {
        deletion.deleteBefore(topic, logOffset);
    }

    /** Flushes everything and writes a checkpoint, at which crash recovery will start. Returns false on failure. */
    boolean checkpoint() {
        return lifecycle.checkpoint();
    }

    /** As {@link #checkpoint()}, but covers only as much of the queues as time allows. */
    boolean checkpoint(BooleanSupplier hasTime) {
        return parts.checkpoints().tryToMake(hasTime, hasTime);
    }

    /** Rejects further messages, flushes everything and releases the directory. Safe to call again. */
    @Override
    public void close() {
        lifecycle.close();
    }

    /** Whether the store was closed with everything flushed. */
    public boolean isClean() {
        return lifecycle.isClean();
    }
}
