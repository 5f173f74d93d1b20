package io.pharos.broker.replication.stream;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.server.peer.Peers;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares what a slave's log lacks with its master's, beside the stream of one session. Runs on the replication loop. */
final class SlaveRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SlaveRepair.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final ReplicaContext context;
    private final ReplicaLog log;
    private final String master;
    private final long session;
    private boolean busy;
    private long nextNanos;
    private long masterStart = Long.MAX_VALUE;
    private @Nullable String reported;

    SlaveRepair(ReplicaContext context, String master, long session) {
        this.context = context;
        this.log = context.log();
        this.master = master;
        this.session = session;
        nextNanos = context.nowNanos();
    }

    /** Whether the master has unexpired records before this log's start, and the disk has space for them. */
    boolean couldRestoreHead() {
        return log.lacksUnexpired() && masterStart < log.start() && log.hasCapacityFor(log.start() - masterStart);
    }

    /** Makes the master check a record that arrived corrupt. */
    void reportCorrupt(long offset) {
        var unused = context.peers().call(master, new FetchRecord(session, offset), TIMEOUT);
    }

    /** To be called regularly while the log is known to be a prefix of the master's. */
    void step() {
        if (busy || context.nowNanos() - nextNanos < 0) {
            return;
        }
        nextNanos = context.nowNanos() + PAUSE_NANOS;
        long corrupt = log.corruptRecord();
        if (corrupt >= 0) {
            fetch(corrupt, answer -> repair(corrupt, answer.record()));
        } else if (log.lacksUnexpired() && log.hasCapacityFor(log.segmentBytes())) {
            fetch(-1, answer -> busy = false);
        }
    }

    private void fetch(long offset, Consumer<FetchRecord.Answer> then) {
        busy = true;
        var unused = context.peers()
                .call(master, new FetchRecord(session, offset), TIMEOUT)
                .whenComplete((response, failure) -> context.execute(() -> {
                    try {
                        FetchRecord.Answer answer = FetchRecord.Answer.decode(
                                Peers.require(master, response, failure).body());
                        masterStart = answer.start();
                        then.accept(answer);
                    } catch (IOException | RequestFailed refused) {
                        failed(refused);
                    }
                }));
    }

    private void repair(long offset, ByteBuffer record) {
        context.offload(
                () -> {
                    if (record.hasRemaining()) {
                        log.repair(offset, record);
                    } else {
                        log.discard(offset);
                    }
                    return true;
                },
                done -> {
                    busy = false;
                    nextNanos = context.nowNanos();
                },
                this::failed);
    }

    private void failed(Exception reason) {
        busy = false;
        if (log.corruptRecord() >= 0 && !String.valueOf(reason.getMessage()).equals(reported)) {
            reported = String.valueOf(reason.getMessage());
            LOG.warn("corrupt record not repaired yet offset=[{}] reason=[{}]", log.corruptRecord(), reported);
        }
    }
}
