package io.pharos.store;

import io.pharos.store.internal.queue.QueueKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs, once each, the corrupt messages that readers skip. Thread-safe. */
final class SkippedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(SkippedMessages.class);

    /** Further messages are neither counted nor logged, because the disk is clearly faulty by then. */
    private static final int MAX_TRACKED = 10_000;

    /** Their commit log offsets. */
    private final Set<Long> physicalOffsets = ConcurrentHashMap.newKeySet();

    /** Records that a reader has skipped a corrupt message. */
    void recordSkipped(QueueKey queue, long offset, long physical) {
        if (physicalOffsets.size() < MAX_TRACKED && physicalOffsets.add(physical)) {
            LOG.error(
                    "corrupt message skipped topic=[{}] queue=[{}] offset=[{}] logOffset=[{}]",
                    queue.topic(),
                    queue.queueId(),
                    offset,
                    physical);
        }
    }

    int count() {
        return physicalOffsets.size();
    }
}
