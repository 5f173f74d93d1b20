package io.pharos.store.tier;

import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.util.Map;
import java.util.function.LongSupplier;

/** What tiered storage needs from the local store. Thread-safe; calls may wait for the disk. */
public interface LocalTier {
    /**
     * Extends all reads to tiered storage.
     *
     * @param uploadedTo the log offset before which segments may be deleted; {@link Long#MAX_VALUE} while no tier is in use
     * @param localBytes how much of the log stays once it is uploaded; 0 for as much as retention keeps
     */
    void attach(TierReader tier, LongSupplier uploadedTo, long localBytes);

    /** Segments with records younger than this are not deleted merely because they are uploaded. */
    void keepLocal(LongSupplier millis);

    /** Reports a corrupt record. Throws while it waits for a repair from another replica. */
    void reportCorrupt(long logOffset) throws IOException;

    /** The offset of a queue's first local message; 0 if there is no such queue. */
    long localMin(QueueKey queue) throws IOException;

    /**
     * The log offset before which a queue's confirmed records belong to a deleted topic; 0 if none are known to. Apache
     * RocketMQ does not record a deletion, so only the consume queue shows it.
     */
    long queueStart(QueueKey queue);

    /** Creates a queue whose files and local messages are gone, so that its next message gets an offset. No append may run. */
    void resumeQueue(QueueKey queue, long offset) throws IOException;

    /** Each queue's next offset at an offset of the log, by topic and queue id. Reads every queue. */
    Map<String, Map<Integer, Long>> queueEndsAt(long logOffset) throws IOException;
}
