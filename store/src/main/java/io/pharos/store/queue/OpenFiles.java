package io.pharos.store.queue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits the number of consume queues with an open file, by closing the file that was opened first. Thread-safe. */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);

    private final int maxOpen;
    private final Map<QueueFiles, Boolean> queues = new LinkedHashMap<>();
    private volatile int size;

    public OpenFiles(int maxOpen) {
        this.maxOpen = maxOpen;
    }

    /**
     * Records that a queue has opened a file. The caller holds that queue's lock, so no other queue may be locked here.
     */
    public void opened(QueueFiles queue) {
        synchronized (queues) {
            queues.remove(queue);
            queues.put(queue, true);
            size = queues.size();
        }
    }

    /** Closes the files over the limit. Must be called without any lock. */
    public void trim() {
        while (size > maxOpen) {
            QueueFiles eldest;
            synchronized (queues) {
                if (queues.size() <= maxOpen) {
                    return;
                }
                eldest = queues.keySet().iterator().next();
                queues.remove(eldest);
                size = queues.size();
            }
            eldest.close();
        }
    }

    void closeFailed(Path file, IOException failure) {
        LOG.warn("consume queue file not closed file=[{}]", file, failure);
    }
}
