package io.pharos.store;

import io.pharos.base.internal.BackgroundJob;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A periodic task that logs only the first of consecutive failures. Confined to one thread. */
final class RepeatedWork implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedWork.class);

    private final String failureMessage;
    private final Work work;
    private final BackgroundJob job;

    /**
     * Creates the task.
     *
     * @param failureMessage the log message for a failure
     */
    RepeatedWork(BackgroundJob job, String failureMessage, Work work) {
        this.job = job;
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
            job.succeeded();
        } catch (IOException failure) {
            if (job.failed(failure)) {
                LOG.error(failureMessage, failure);
            }
        }
    }
}
