package io.pharos.broker.replication.internal;

import java.io.IOException;

/** The state that a slave derives from its log. All methods may block. */
public interface SlaveState {
    /** The log was truncated. */
    void truncated() throws IOException;

    /** Whether a truncation has removed records that were already applied. */
    boolean isStale();

    /** Replaces the state with the master's. An empty log also gets its start. */
    void copyFrom(String master, long session) throws IOException;
}
