package io.pharos.store;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A periodic task that logs only the first of consecutive failures. Confined to one thread. */
final class RepeatedWork implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedWork.class);

    private final String failureMessage;
    private final Work work;
    private boolean failed;

    /**
     * Creates the task.
     *
     * @param failureMessage the log message for a failure
     */
    RepeatedWork(String failureMessage, Work work) {
        this.failureMessage = failureMessage;
        this.work = work;
    }

    /** The work of one run. */
    interface Work {
        void run() throws IOException;
    }

    @Override
    public void run() {
        try {
            work.run();
            failed = false;
        } catch (IOException failure) {
            if (!failed) {
                LOG.error(failureMessage, failure);
            }
            failed = true;
        }
    }
}
