package io.pharos.broker.core.statelog;

import java.io.IOException;

/**
 * Stores the changes of a table. In a broker, this is a {@link ChangeLog}. The defaults suit a table that a program has opened
 * with only its file.
 */
public interface TableLog {
    /** Returns once a change is durable and applied. */
    void commit(byte[] change) throws IOException;

    /** False on a slave. */
    default boolean isWritable() {
        return true;
    }

    /** Throws while an earlier change is undecided. */
    default void requireSettled() {}

    /** The table has changed in memory alone, because the log is not writable. */
    default void changedLocally() {}
}
