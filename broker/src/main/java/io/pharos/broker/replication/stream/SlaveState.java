package io.pharos.broker.replication.stream;

import java.io.IOException;

/** The state that a slave derives from its log. All methods may block. */
public interface SlaveState {
    /** Truncates the log. If the state includes records from that offset on, it is stale, even after a crash. */
    void truncate(long offset) throws IOException;

    /** Keeps the messages from an offset on, which a promoted region lacks. The log's last record is of this epoch. */
    default void saveTail(long epoch, long from) throws IOException {}

    /** Sets whether the next records come from an Apache RocketMQ master. */
    default void setMasterIsApache(boolean isApache) throws IOException {}

    /** Whether the state may differ from what the log says, so that it must be copied. Does not block. */
    boolean isStale();

    /**
     * Replaces the state with the master's. An empty log also gets its start.
     *
     * @return false if the master's snapshot is older than this log's start, so that nothing was replaced
     */
    boolean copyFrom(String master, long session) throws IOException;
}
