package io.pharos.broker.replication.stream;

import io.pharos.store.replica.ReplicaLog;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A master's corrupt records. It waits for a slave that has them to take over, and then repairs them from that one. If
 * none does, it discards them, so that consumers and new slaves get past them. Runs on the replication loop.
 */
public final class MasterRepair {
    private static final Logger LOG = LoggerFactory.getLogger(MasterRepair.class);
    private static final long MAX_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

    private final ReplicaContext context;
    private final ReplicaLog log;

    /** The slaves that have asked for the first corrupt record, and so lack it too. */
    private final Set<Long> lacking = new HashSet<>();

    private long offset = -1;
    private long sinceNanos;
    private boolean discarding;

    MasterRepair(ReplicaContext context) {
        this.context = context;
        log = context.log();
    }

    /** A slave has asked for a record that is corrupt here. */
    void requested(long slave, long corrupt) {
        refresh();
        // A request for a later one waits for the first.
        if (corrupt >= offset && offset >= 0) {
            lacking.add(slave);
        }
    }

    /** A mastership has ended. */
    void reset() {
        offset = -1;
    }

    private void refresh() {
        long first = log.corruptRecord();
        if (first != offset) {
            offset = first;
            sinceNanos = context.nowNanos();
            lacking.clear();
        }
    }

    /** With fixed roles no slave takes over, so a record is given up as soon as it holds up a slave. */
    public void discardIfRequested() {
        refresh();
        if (!lacking.isEmpty()) {
            step(List.of());
        }
    }

    /**
     * To be called regularly on a master.
     *
     * @param successors the ids of the replicas that could take over, whether they are running or not
     */
    public void step(Collection<Long> successors) {
        refresh();
        long corrupt = offset;
        if (corrupt < 0
                || discarding
                || (!lacking.containsAll(successors) && context.nowNanos() - sinceNanos < MAX_WAIT_NANOS)) {
            return;
        }
        discarding = true;
        context.offload(
                () -> {
                    log.discard(corrupt);
                    return true;
                },
                done -> discarding = false,
                failure -> {
                    LOG.error("corrupt record not discarded; replace the disk offset=[{}]", corrupt, failure);
                    context.later(Duration.ofNanos(MAX_WAIT_NANOS), () -> discarding = false);
                });
    }
}
