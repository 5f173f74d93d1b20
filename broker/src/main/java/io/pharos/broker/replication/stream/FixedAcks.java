package io.pharos.broker.replication.stream;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.store.replica.AckPolicy;
import io.pharos.store.replica.ReplicaLog;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sets the acknowledgement policy of a master with a fixed role. Runs on the replication loop. */
public final class FixedAcks {
    private final ReplicaLog log;
    private final LogSender sender;
    private final int required;
    private final boolean optional;
    private final long maxGap;
    private final Duration timeout;
    private AckPolicy policy = AckPolicy.LOCAL;
    private @Nullable String refusedHost;

    public FixedAcks(BrokerConfig config, ReplicaLog log, LogSender sender) {
        this.log = log;
        this.sender = sender;
        boolean synchronous = config.get(BrokerKeys.BROKER_ROLE).equals("SYNC_MASTER");
        // Apache RocketMQ 4.9 then waits for one slave, and 5.x for none: wait for one if there is one.
        optional = !config.isSet(BrokerKeys.IN_SYNC_REPLICAS);
        required = !synchronous ? 0 : optional ? 1 : config.whole(BrokerKeys.IN_SYNC_REPLICAS) - 1;
        maxGap = config.get(ReplicationKeys.MAX_GAP);
        timeout = Duration.ofMillis(config.get(ReplicationKeys.SLAVE_TIMEOUT));
    }

    /** A slave that is still catching up, or turns out to have diverged, holds up no send. */
    private boolean isInSync(SlaveSession session) {
        return session.cursor >= 0
                && session.acknowledged >= session.openedAt
                && log.stored() - session.acknowledged <= maxGap;
    }

    /**
     * Sets the host that was recently refused while a slave is registered, or null. A master that refuses its only slave
     * must not report sends as replicated.
     */
    public void refusing(@Nullable String host) {
        refusedHost = host;
    }

    private boolean isSlaveLockedOut() {
        return refusedHost != null && !sender.hasSessions();
    }

    /** A slave has reported, connected or disconnected. */
    public void update() {
        if (required == 0) {
            return;
        }
        long[] acknowledged = sender.sessions().stream()
                .filter(this::isInSync)
                .mapToLong(SlaveSession::acknowledged)
                .sorted()
                .toArray();
        if (acknowledged.length >= required) {
            use(AckPolicy.REPLICATED);
            log.replicatedTo(acknowledged[acknowledged.length - required]);
        } else if (policy == AckPolicy.REPLICATED || !optional || isSlaveLockedOut()) {
            // Also for an optional slave: the sends that were waiting for it must not be told that it has them.
            use(AckPolicy.REPLICAS_MISSING);
        }
        if (optional && policy == AckPolicy.REPLICAS_MISSING && !isSlaveLockedOut()) {
            use(AckPolicy.LOCAL);
        }
    }

    private void use(AckPolicy next) {
        if (next != policy) {
            policy = next;
            log.policy(next, timeout);
        }
    }

    public ReplicationStatus status() {
        List<ReplicationStatus.Slave> slaves = sender.sessions().stream()
                .map(session -> ReplicationStatus.Slave.of(session, isInSync(session)))
                .toList();
        String problem = policy != AckPolicy.REPLICAS_MISSING
                ? null
                : "sends get SLAVE_NOT_AVAILABLE, because inSyncReplicas is " + (required + 1) + "; start the slaves";
        if (isSlaveLockedOut()) {
            problem = "a slave is registered but not connected, and replication from " + refusedHost + " was refused"
                    + (required > 0 ? ", so sends get SLAVE_NOT_AVAILABLE" : "")
                    + "; if that is the slave's address, add it to haAllow";
        }
        return new ReplicationStatus(true, 0, 0, null, -1, slaves, problem);
    }
}
