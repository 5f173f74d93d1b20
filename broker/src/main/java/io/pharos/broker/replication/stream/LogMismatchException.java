package io.pharos.broker.replication.stream;

import java.io.IOException;

/** A slave's log cannot be continued with its master's. The slave keeps its data and stops following. */
public final class LogMismatchException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final String KEEP =
            "Replication has stopped and nothing was deleted. Keep this store, because it may hold the only copy of some messages.";

    private final boolean temporary;

    private LogMismatchException(String message) {
        this(message, false);
    }

    private LogMismatchException(String message, boolean temporary) {
        super(message);
        this.temporary = temporary;
    }

    /** Whether a later attempt can succeed without an operator. */
    boolean isTemporary() {
        return temporary;
    }

    static LogMismatchException diverged(String detail) {
        return new LogMismatchException(
                "this slave's log has diverged from the master's: " + detail + ". " + KEEP
                        + " If the master has lost data, make this slave the master; otherwise start a slave with another, empty directory");
    }

    static LogMismatchException unrelated() {
        return new LogMismatchException(
                "this slave's log has diverged from the master's: they have no epoch in common. " + KEEP
                        + " Compare the logs with 'pharos recover --dry-run', and choose this replica if the group should go on with its log; otherwise start a replica with another, empty directory");
    }

    /** Checks that a slave's log ends inside the master's. */
    static void checkRange(long end, long masterStart, long masterEnd) throws LogMismatchException {
        if (end > masterEnd) {
            throw diverged("it ends at offset " + end + ", the master's at " + masterEnd);
        }
        if (end < masterStart) {
            throw new LogMismatchException(
                    "this slave is behind the master's retention: its log ends at offset " + end
                            + ", the master's starts at " + masterStart + ". " + KEEP
                            + " It copies the master's log by itself once its own messages have expired. If the master has lost data, make this slave the master",
                    true);
        }
    }

    static void checkSegments(long own, long masters) throws LogMismatchException {
        if (own != masters) {
            throw new LogMismatchException("mappedFileSizeCommitLog is " + own + " on this slave and " + masters
                    + " on the master; give the slave the master's value and an empty store directory");
        }
    }
}
