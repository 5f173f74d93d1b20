package io.pharos.broker.replication.internal;

import java.io.IOException;

/** The state that a slave derives from its log. All methods may block. */
public interface SlaveState {
    /** Truncates the log. If that removes records that were applied, the state is stale, even after a crash. */
    void truncate(long offset) throws IOException;

    /** Whether a truncation has removed records that were already applied. */
    boolean isStale();

    /** Replaces the state with the master's. An empty log also gets its start. */
    void copyFrom(String master, long session) throws IOException;
}
