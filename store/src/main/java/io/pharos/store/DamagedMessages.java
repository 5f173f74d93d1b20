package io.pharos.store;

import io.pharos.store.internal.queue.QueueKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Messages that are not given out because the disk has damaged them: each is counted and logged once. Thread-safe. */
final class DamagedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedMessages.class);

    /** Further ones are neither counted nor logged: the disk is beyond doubt by then. */
    private static final int MOST = 10_000;

    /** Where they are in the log. */
    private final Set<Long> places = ConcurrentHashMap.newKeySet();

    /** A reader has passed over one. */
    void met(QueueKey queue, long offset, long physical) {
        if (places.size() < MOST && places.add(physical)) {
            LOG.error(
                    "corrupt message skipped topic=[{}] queue=[{}] offset=[{}] logOffset=[{}]",
                    queue.topic(),
                    queue.queueId(),
                    offset,
                    physical);
        }
    }

    int count() {
        return places.size();
    }
}
