package io.pharos.broker.replication.internal;

import java.io.IOException;

/** A slave's log cannot be continued with its master's. The slave keeps its data and stops following. */
public final class LogMismatchException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final String RESTART = "stop the slave, move its store directory away and start it again";

    private LogMismatchException(String message) {
        super(message);
    }

    static LogMismatchException diverged(String detail) {
        return new LogMismatchException("this slave's log has diverged from the master's: " + detail
                + ". Replication has stopped and nothing was deleted. If the master has lost data, promote this slave;"
                + " otherwise " + RESTART);
    }

    /** Checks that a slave's log ends inside the master's. */
    static void checkRange(long end, long masterStart, long masterEnd) throws LogMismatchException {
        if (end > masterEnd) {
            throw diverged("it ends at offset " + end + ", the master's at " + masterEnd);
        }
        if (end < masterStart) {
            throw new LogMismatchException("this slave is behind the master's retention: its log ends at offset " + end
                    + ", the master's starts at " + masterStart + ". To copy all retained messages, " + RESTART);
        }
    }

    static void checkSegments(long own, long masters) throws LogMismatchException {
        if (own != masters) {
            throw new LogMismatchException("mappedFileSizeCommitLog is " + own + " on this slave and " + masters
                    + " on the master; give the slave the master's value and an empty store directory");
        }
    }
}
