package io.pharos.broker.replication.stream;

import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.OpenReplication;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** One slave's connection to the master. Owned by the replication loop. */
public final class SlaveSession {
    final long key;
    final Slave slave;

    /** The mastership that opened it. */
    final long epoch;

    final Deque<CompletableFuture<FetchLog.Batch>> fetches = new ArrayDeque<>();

    /** Offset of the next byte to send; negative before the first fetch. */
    volatile long cursor = -1;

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
     * @param standbyRegion empty unless it is a standby
     */
    public record Slave(
            long id,
            String address,
            String host,
            long incarnation,
            boolean learner,
            long connectionId,
            String standbyRegion,
            int featureLevel) {
        public static final long CLASSIC = -1;

        /** A slave in the master's region whose feature level is unknown. */
        public Slave(long id, String address, String host, long incarnation, boolean learner, long connectionId) {
            this(id, address, host, incarnation, learner, connectionId, "", Build.BASE_LEVEL);
        }

        /** The sender of a request. */
        public static Slave of(OpenReplication request, String host, long connectionId) {
            return new Slave(
                    request.id(),
                    request.address(),
                    host,
                    request.incarnation(),
                    request.learner(),
                    connectionId,
                    request.standbyRegion(),
                    request.build().featureLevel());
        }
    }

    SlaveSession(long key, Slave slave, long epoch, long nowNanos) {
        this.epoch = epoch;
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
