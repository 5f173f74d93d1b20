package io.pharos.store.replica;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The commit log as bytes. Thread-safe, but one thread at a time appends or truncates, and only while the log is fenced.
 * Always {@code start <= confirmed <= stored <= end}.
 */
public interface ReplicaLog extends RepairableLog {
    /** Offset of the first retained byte. */
    long start();

    /** Offset after the last record. */
    long end();

    /** Offset up to which this replica has the log: written, and under synchronous flush also flushed. */
    long stored();

    /** Offset up to which consumers may read. */
    long confirmed();

    /** Offset up to which the log is flushed. */
    long flushed();

    /** Offset of the last record, or of one shortly before it; negative if unknown. */
    long lastRecord();

    /** Offset of the first corrupt range that recovery replaced; negative for none, or once truncated or accepted. */
    long firstCorrupt();

    /** The replaced ranges are part of the group's log from now on, so {@link #firstCorrupt} forgets them. */
    void acceptCorruption() throws IOException;

    /** Whether the previous run did not close the store. */
    boolean crashed();

    /** Whether the previous run crashed after {@link #markIntact}, and the log is proven to have all that it had stored. */
    default boolean survivedCrash() {
        return false;
    }

    /** Whether {@link #markIntact} has nothing to do. */
    default boolean isMarkedIntact() {
        return true;
    }

    /** States that the log lacks nothing that consumers have read, apart from recorded losses. Blocks. */
    default void markIntact() {}

    /** Undoes {@link #markIntact} and {@link #survivedCrash}, as a truncation does. Blocks. */
    default void unmarkIntact() {}

    int segmentBytes();

    /** Blocks until everything appended so far is flushed. */
    void flush() throws IOException;

    /**
     * Visits the records between two record boundaries, up to {@link #stored}. A record is valid only during its visit.
     *
     * @return the offset to resume at
     */
    long scan(long from, long to, Consumer<MessageRecord> visitor) throws IOException;

    /**
     * Reads bytes, at most up to {@link #stored} and to the end of one segment.
     *
     * @throws IOException if they were deleted or cannot be read
     */
    void read(long offset, ByteBuffer into) throws IOException;

    /**
     * Appends the whole records at the start of {@code bytes}, up to the end of a segment. Leaves the buffer unchanged.
     *
     * @param offset must be {@link #end}
     * @return the new end. It is beyond the bytes if they stop inside the padding of a segment
     * @throws IOException if a record is corrupt or the disk fails; nothing was appended
     */
    long append(long offset, ByteBuffer bytes) throws IOException;

    /** The base for an empty replica. Reads every queue. */
    default LogBase base() throws IOException {
        return baseFor(0);
    }

    /** The base for a replica whose log starts at an offset. A queue without a later message counts as empty. */
    LogBase baseFor(long replicaStart) throws IOException;

    /** Gives an empty log its base. */
    void startAt(LogBase base) throws IOException;

    /** For each deleted topic, the offset before which its records are obsolete. */
    Map<String, Long> deletedTopics();

    /** Durably adopts another replica's {@link #deletedTopics} for the records that are yet to come. */
    void skipDeleted(Map<String, Long> topics) throws IOException;

    /**
     * Durably replaces {@link #deletedTopics} with the master's, and rebuilds the queues that this changes. It may read
     * the whole log. Nothing may be appended meanwhile.
     *
     * @param base the master's {@link #baseFor} this log
     */
    void adoptDeletions(Map<String, Long> topics, LogBase base) throws IOException;

    /** The queues that have or had messages. Reads every queue. */
    Set<QueueKey> queues() throws IOException;

    /**
     * Durably empties those of these queues whose first message is before an offset, so that they start at 0 again. Apache
     * RocketMQ's log has no record of a topic's deletion, so a copy of it has queues that the original lacks. Unlike a
     * topic's deletion, this keeps the topic's other queues and its waiting messages.
     *
     * @return the queues that were emptied
     */
    List<QueueKey> clearQueues(Set<QueueKey> names, long before) throws IOException;

    /**
     * Durably removes the records from a record boundary on, with their queue and index entries. Their appends fail. If
     * they have deleted a topic, {@link #adoptDeletions} brings its queues back.
     */
    void truncate(long offset) throws IOException;

    /** The offset after a queue's last message that is before a log offset; 0 for a queue without any. Blocks. */
    long queueEndBefore(String topic, int queueId, long logOffset) throws IOException;

    /** A queue's end, or a lower offset if the queue has not been opened. Never blocks. */
    long queueEndAtLeast(String topic, int queueId);

    /** Refuses new messages for a reason, or accepts them again if it is null. Earlier appends still complete. */
    void fence(@Nullable String reason);

    /** Sets what appends wait for, and for how long. */
    void policy(AckPolicy policy, Duration timeout);

    /** The required replicas have the log up to an offset. Offsets beyond the end count as the end. */
    void replicatedTo(long offset);

    /** Adds a listener for advances of {@link #stored} or {@link #confirmed}. It must not block or throw. */
    void onAdvance(Runnable listener);

    /** Retention keeps everything from the supplied offset on. */
    void pin(LongSupplier offset);
}
