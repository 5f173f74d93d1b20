package io.pharos.broker.core.queue;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The one way in which consumers' requests read a queue. Tiered storage implements it too. Thread-safe. */
public interface QueueSource {
    /** For {@link #isWaiting}. */
    long ANY_OFFSET = -1;

    /** Reads without blocking; null if the messages are not in memory. */
    @Nullable
    ReadResult readNow(QueueRead read) throws IOException;

    /**
     * Reads from wherever the messages are. Fails with an {@link IOException} if they cannot be read: pop treats an
     * empty result as a message that is gone, and acknowledges it.
     *
     * @param blocking runs what waits for a disk or evaluates the filter; may be the calling thread
     */
    CompletableFuture<ReadResult> read(QueueRead read, Executor blocking);

    /** The offset of a queue's first message. Blocks if the queue {@link #isUnopened}. */
    long minOffset(String topic, int queueId) throws IOException;

    /** The offset after a queue's last message. Blocks if the queue {@link #isUnopened}. */
    long maxOffset(String topic, int queueId) throws IOException;

    /** Whether the first use of a queue would wait for the disk. */
    boolean isUnopened(String topic, int queueId);

    /** The tags code of a message that has just arrived; empty if it is not known. */
    OptionalLong tagsCode(String topic, int queueId, long offset);

    /** {@link #read} for a thread that may block. */
    default ReadResult readBlocking(QueueRead read) throws IOException {
        try {
            return read(read, Runnable::run).join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw failure.getCause() instanceof IOException unreadable
                    ? unreadable
                    : new IOException(failure.getCause());
        }
    }

    /** The time by which messages expire, which does not follow a sudden jump of the wall clock. */
    default long expiryMillis(long wallMillis) {
        return wallMillis;
    }

    /** Whether a read of a topic may skip messages whose time to live has passed. */
    default boolean mayExpire(String topic) {
        return false;
    }

    /** Whether a read of a topic may have to stop before a message, even one that its filter rejects. */
    default boolean hasBarriers(String topic) {
        return false;
    }

    /** Whether a group's last read has stopped at an offset before the queue's end. Its long polls are woken when that ends. */
    default boolean isWaiting(String group, String topic, int queueId, long offset) {
        return false;
    }

    /**
     * For a group with order per key that scans a queue from an offset: the offset before which it must stop, because earlier
     * messages of those keys are unfinished elsewhere. Its long polls are woken when that changes.
     */
    default long orderedEnd(String group, String topic, int queueId, long offset) throws IOException {
        return maxOffset(topic, queueId);
    }

    /** The keys that such a group must hold back although it scans on; null for none. */
    default @Nullable HeldKeys heldKeys(String group, String topic) {
        return null;
    }
}
