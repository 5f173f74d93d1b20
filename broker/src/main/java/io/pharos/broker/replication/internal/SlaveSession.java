package io.pharos.broker.replication.internal;

import io.pharos.protocol.internal.replication.FetchLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** One slave's connection to the master. Owned by the replication loop. */
public final class SlaveSession {
    final long key;
    final Slave slave;
    final Deque<CompletableFuture<FetchLog.Batch>> fetches = new ArrayDeque<>();

    /** Offset of the next byte to send; negative before the first fetch. */
    long cursor = -1;

    /** Where the master's log ended when the session opened. */
    long openedAt;

    long acknowledged;
    long sentConfirmed;
    long sentBytes;
    long bytesPerSecond;
    long heardNanos;
    long sentNanos;

    /**
     * A connected slave.
     *
     * @param id {@link #CLASSIC} for a slave on the classic HA port, which does not identify itself
     * @param host the address that the connection comes from
     */
    public record Slave(long id, String address, String host, long incarnation, boolean learner, long connectionId) {
        public static final long CLASSIC = -1;
    }

    SlaveSession(long key, Slave slave, long nowNanos) {
        this.key = key;
        this.slave = slave;
        heardNanos = nowNanos;
        sentNanos = nowNanos;
    }

    public Slave slave() {
        return slave;
    }

    /** Offset up to which the slave has reported the log as stored. */
    public long acknowledged() {
        return acknowledged;
    }

    public long heardNanos() {
        return heardNanos;
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }
}
