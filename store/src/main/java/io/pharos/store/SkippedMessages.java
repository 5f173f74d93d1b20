package io.pharos.store;

import io.pharos.store.queue.QueueKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs, once each, the corrupt messages that readers skip. Thread-safe. */
final class SkippedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(SkippedMessages.class);

    /** Further records are neither counted nor logged, because the disk is clearly faulty by then. */
    private static final int MAX_TRACKED = 10_000;

    /** The commit log offsets of their records. */
    private final Set<Long> physicalOffsets = ConcurrentHashMap.newKeySet();

    private final AtomicInteger count = new AtomicInteger();

    /** Records that a reader has skipped the messages of a corrupt record. */
    void recordSkipped(QueueKey queue, long offset, int messages, long physical) {
        if (physicalOffsets.size() < MAX_TRACKED && physicalOffsets.add(physical)) {
            count.addAndGet(messages);
            LOG.error(
                    "corrupt message skipped topic=[{}] queue=[{}] offset=[{}] logOffset=[{}] messages=[{}]",
                    queue.topic(),
                    queue.queueId(),
                    offset,
                    physical,
                    messages);
        }
    }

    int count() {
        return count.get();
    }
}
