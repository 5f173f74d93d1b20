package io.pharos.broker.replication.failover;

import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.SlaveSession;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.store.replica.ReplicaLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A master's view of its sync state set for one epoch. It computes the confirm offset, and proposes to drop slaves that
 * lag and to add those that have caught up. Runs on the replication loop.
 */
final class SyncStateSet {
    private static final long NEAR_BYTES = 4L << 20;
    private static final long JOIN_WAIT_NANOS = Duration.ofMillis(200).toNanos();
    private static final long JOIN_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    private final ReplicaLog log;
    private final LogSender sender;
    private final SyncRules rules;
    private final long markerEnd;
    private final long maxLagNanos;
    private final Map<Long, Progress> progress = new HashMap<>();

    /** Members from the election that have not connected yet. Any other member without a session has lost it. */
    private final Set<Long> expected = new HashSet<>();

    private BrokerGroupState group;
    private ReplicaHeartbeat.@Nullable Proposal proposal;
    private Set<Long> committed = Set.of();
    private Set<Long> awaited = Set.of();

    /** A slave that the master briefly waits for: under load, it would never reach a moving confirm offset. */
    private @Nullable SlaveSession joining;

    private @Nullable Long joiningSinceNanos;

    /** A member is in time while it reaches, within the maximum lag, where the log ended when it last did. */
    private static final class Progress {
        long target;
        long sinceNanos;

        Progress(long target, long nowNanos) {
            this.target = target;
            sinceNanos = nowNanos;
        }
    }

    /**
     * Starts with the set of an election.
     *
     * @param markerEnd end of the epoch's first record
     */
    SyncStateSet(
            ReplicaLog log,
            LogSender sender,
            SyncRules rules,
            BrokerGroupState group,
            long markerEnd,
            Duration maxLag) {
        this.log = log;
        this.sender = sender;
        this.rules = rules;
        this.group = group;
        this.markerEnd = markerEnd;
        maxLagNanos = maxLag.toNanos();
        update(group);
        expected.addAll(committed);
    }

    /** The controller raises the set epoch for every proposal, also for one that it refuses. */
    void update(BrokerGroupState next) {
        group = next;
        if (proposal != null && next.setEpoch() > proposal.setEpoch()) {
            proposal = null;
        }
        committed = next.syncStateSet().stream().map(GroupReplica::id).collect(Collectors.toCollection(TreeSet::new));
        awaited = proposal == null
                ? committed
                : rules.awaited(committed, proposal.members().keySet());
        progress.keySet().retainAll(committed);
        expected.retainAll(committed);
    }

    ReplicaHeartbeat.@Nullable Proposal proposal() {
        return proposal;
    }

    long maxLagNanos() {
        return maxLagNanos;
    }

    /** Whether the set has the epoch's first record, and with it everything before. */
    boolean isEstablished() {
        return log.confirmed() >= markerEnd;
    }

    /** Advances the confirm offset. */
    void confirm() {
        long offset = confirmable();
        if (offset >= markerEnd) {
            log.replicatedTo(offset);
        }
    }

    private long confirmable() {
        if (committed.size() < group.minInSync()) {
            return 0;
        }
        long least = joining == null ? log.stored() : Math.min(log.stored(), joining.acknowledged());
        for (long id : awaited) {
            if (id != group.masterId()) {
                SlaveSession session = sender.sessionOf(id);
                least = Math.min(least, session == null ? 0 : session.acknowledged());
            }
        }
        return least;
    }

    /** The master itself was paused, which is not held against its slaves. */
    void paused(long nowNanos) {
        progress.values().forEach(member -> member.sinceNanos = nowNanos);
    }

    /** Members that are in time, the master included. */
    int available(long nowNanos) {
        return (int) committed.stream().filter(id -> !isLagging(id, nowNanos)).count();
    }

    /** As {@link #available}, with the slaves that the pending proposal adds. */
    int availableIfAccepted(long nowNanos) {
        Set<Long> proposed = proposal == null ? Set.of() : proposal.members().keySet();
        return available(nowNanos)
                + (int) proposed.stream().filter(id -> !committed.contains(id)).count();
    }

    private boolean isLagging(long id, long nowNanos) {
        if (id == group.masterId()) {
            return false;
        }
        Progress member = progress.computeIfAbsent(id, first -> new Progress(log.stored(), nowNanos));
        SlaveSession session = sender.sessionOf(id);
        if (session == null) {
            return !expected.contains(id) || nowNanos - member.sinceNanos > maxLagNanos;
        }
        expected.remove(id);
        if (session.acknowledged() >= member.target && session.heardNanos() - member.sinceNanos > 0) {
            member.target = log.stored();
            member.sinceNanos = session.heardNanos();
        }
        return nowNanos - member.sinceNanos > maxLagNanos;
    }

    /** Makes a proposal if the set should change; false if there is no new one. */
    boolean review(long nowNanos) {
        if (proposal != null) {
            joining = null;
            return false;
        }
        awaitJoiner(nowNanos);
        Map<Long, Long> members = new TreeMap<>();
        committed.forEach(id -> members.put(id, 0L));
        for (GroupReplica member : group.members()) {
            if ((!member.inSync() || member.unsure()) && hasCaughtUp(member, nowNanos)) {
                members.put(member.id(), member.incarnation());
            }
        }
        for (long id : committed) {
            if (members.size() > group.minInSync() && isLagging(id, nowNanos)) {
                members.remove(id);
            }
        }
        if (members.keySet().equals(committed) && members.values().stream().allMatch(incarnation -> incarnation == 0)) {
            return false;
        }
        proposal = new ReplicaHeartbeat.Proposal(group.masterEpoch(), group.setEpoch(), members);
        update(group);
        return true;
    }

    private void awaitJoiner(long nowNanos) {
        long waited = joiningSinceNanos == null ? Long.MAX_VALUE : nowNanos - joiningSinceNanos;
        if (waited > JOIN_WAIT_NANOS) {
            joining = null;
        }
        if (waited < JOIN_PAUSE_NANOS) {
            return;
        }
        for (SlaveSession session : sender.sessions()) {
            long gap = log.confirmed() - session.acknowledged();
            if (!committed.contains(session.slave().id())
                    && !session.slave().learner()
                    && session.acknowledged() >= markerEnd
                    && gap > 0
                    && gap < NEAR_BYTES
                    && nowNanos - session.heardNanos() < JOIN_WAIT_NANOS) {
                joining = session;
                joiningSinceNanos = nowNanos;
            }
        }
    }

    private boolean hasCaughtUp(GroupReplica member, long nowNanos) {
        SlaveSession session = sender.sessionOf(member.id());
        return session != null
                && !session.slave().learner()
                && session.slave().incarnation() == member.incarnation()
                && nowNanos - session.heardNanos() < maxLagNanos / 2
                && rules.mayJoin(session.acknowledged(), log.confirmed(), markerEnd);
    }

    /** Whether a group has its minimum of sure copies without one replica. */
    static boolean hasEnoughWithout(BrokerGroupState group, long replicaId) {
        long others = group.syncStateSet().stream()
                .filter(member -> member.id() != replicaId && !member.unsure())
                .count();
        return others >= group.minInSync();
    }
}
