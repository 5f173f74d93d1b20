package io.pharos.store.internal.queue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bounds how many consume queues have a file open: the one that was opened longest ago lets go of its own. Thread-safe. */
public final class OpenFiles {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);

    private final int most;
    private final Map<QueueFiles, Boolean> queues = new LinkedHashMap<>();
    private volatile int size;

    public OpenFiles(int most) {
        this.most = most;
    }

    /** A queue has opened a file. Called by the queue, which is locked: others must not be locked from here. */
    public void opened(QueueFiles queue) {
        synchronized (queues) {
            queues.remove(queue);
            queues.put(queue, true);
            size = queues.size();
        }
    }

    /** Closes what is too much; called without any lock. */
    public void trim() {
        while (size > most) {
            QueueFiles eldest;
            synchronized (queues) {
                if (queues.size() <= most) {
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
