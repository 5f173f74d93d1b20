package io.pharos.broker.replication.failover;

import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.replication.mirror.MirroredReplica;
import io.pharos.broker.replication.mirror.Region;
import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.replication.stream.SlaveSession;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.store.StoreRefused;
import io.pharos.store.replica.ReplicaLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One epoch of a replica as the master: from its first record to its resignation. Runs on the replication loop. */
final class Mastership {
    private static final Logger LOG = LoggerFactory.getLogger(Mastership.class);
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();
    private static final long ISOLATED_NANOS = Duration.ofSeconds(3).toNanos();

    /** Requests that passed the gate before it closed get this long to append. */
    private static final long SETTLE_NANOS = Duration.ofMillis(30).toNanos();

    private static final long DRAIN_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration PUBLISH_RETRY = Duration.ofSeconds(1);
    private static final long RESIGN_NANOS = Duration.ofSeconds(2).toNanos();

    /** With {@code mirrorMaxLagSeconds}, a new master holds sends this long for its standbys to connect. */
    private static final long STANDBY_NANOS = Duration.ofSeconds(2).toNanos();

    private final ReplicaContext context;
    private final ReplicaLog log;
    private final ReplicaHost host;
    private final LogSender sender;
    private final SyncStateSet set;
    private final Runnable heartbeatNow;
    private final @Nullable Region region;
    private BrokerGroupState group;
    private Phase phase = Phase.CONFIRMING;
    private long phaseNanos;
    private long tickNanos;
    private long writableNanos;

    /** When it last had enough replicas, or proposed a set with enough of them. */
    private long connectedNanos;

    private boolean started;
    private boolean publishing;

    /** Whether the controller has asked it to resign before it served. */
    private boolean yielding;

    /** Whether the state of the regions includes the whole log before this epoch. */
    private boolean checked;

    /** The region for which the log is sealed, or is about to be. */
    private @Nullable ActiveRegion successor;

    private long sealEnd;

    private @Nullable String shortage;
    private @Nullable MasterRouting route;

    private enum Phase {
        /** Waits for the set to have the epoch's first record. */
        CONFIRMING,
        /** In a group with regions, finds out whether an earlier master has sealed the log. */
        CHECKING,
        STARTING,
        ACTIVE,
        /** Holds new requests until the appended ones are confirmed. */
        DRAINING,
        RESIGNED,
        /** Writes nothing more, and serves the log until the other region has a master. */
        SEALED,
        FAILED,
        ENDED
    }

    Mastership(
            ReplicaContext context,
            ReplicaHost host,
            LogSender sender,
            SyncStateSet set,
            BrokerGroupState group,
            Runnable heartbeatNow,
            @Nullable Region region) {
        this.region = region;
        this.context = context;
        this.log = context.log();
        this.host = host;
        this.sender = sender;
        this.set = set;
        this.group = group;
        this.heartbeatNow = heartbeatNow;
        tickNanos = context.nowNanos();
        writableNanos = tickNanos;
        connectedNanos = tickNanos;
    }

    void update(BrokerGroupState next) {
        if (!ids(next).equals(ids(group))) {
            LOG.info("sync state set changed members=[{}] epoch=[{}]", ids(next), next.masterEpoch());
        }
        group = next;
        set.update(next);
        tick();
    }

    private static List<Long> ids(BrokerGroupState group) {
        return group.syncStateSet().stream().map(GroupReplica::id).toList();
    }

    /** A slave has reported, or the log has grown. */
    void advanced() {
        set.confirm();
        if (phase != Phase.ACTIVE
                || !group.members().stream().allMatch(m -> m.inSync() && !m.unsure())
                || sender.sessions().size() < group.members().size() - 1) {
            tick();
        }
    }

    void tick() {
        if (phase == Phase.ENDED) {
            return;
        }
        long now = context.nowNanos();
        if (now - tickNanos > PAUSE_NANOS) {
            set.paused(now);
        }
        tickNanos = now;
        if (set.review(now)) {
            // Otherwise the heartbeat that adds a slave would report isolation, and get that slave elected.
            if (set.availableIfAccepted(now) >= group.minInSync()) {
                connectedNanos = now;
            }
            heartbeatNow.run();
        }
        set.confirm();
        int available = set.available(now);
        if (available >= group.minInSync()) {
            shortage = null;
            writableNanos = now;
            connectedNanos = now;
        } else {
            shortage = "too few replicas: " + available + " in sync, and minInSyncReplicas is " + group.minInSync()
                    + "; start the other replicas of " + group.name();
        }
        step(now);
        publish(now);
    }

    private void step(long now) {
        long elapsed = now - phaseNanos;
        if (phase == Phase.CONFIRMING && set.isEstablished() && yielding) {
            // The set has this log's end now, and its members become sure. Consumers must not see what it lacks.
            enter(Phase.RESIGNED);
            publish(now);
            heartbeatNow.run();
        } else if (phase == Phase.CONFIRMING && set.isEstablished()) {
            if (region == null) {
                start(now);
            } else {
                check(region);
            }
        } else if (phase == Phase.CHECKING && checked && region != null) {
            successor = region.sealedAgainst(ActiveRegion.termOf(group.masterEpoch()));
            if (successor != null) {
                enter(Phase.SEALED);
            } else if (region.lagRefusal() == null || elapsed > STANDBY_NANOS) {
                start(now);
            }
        } else if (phase == Phase.DRAINING
                && elapsed > SETTLE_NANOS
                && (log.confirmed() == log.end() || elapsed > DRAIN_NANOS)) {
            drained(now);
        } else if (phase == Phase.SEALED && started && log.confirmed() >= sealEnd) {
            started = false;
            context.offload(
                    this::stopServices, done -> {}, failure -> LOG.error("master services did not stop", failure));
        } else if (phase == Phase.RESIGNED && elapsed > RESIGN_NANOS) {
            LOG.warn("no successor was elected, staying the master epoch=[{}]", group.masterEpoch());
            yielding = false;
            enter(started ? Phase.ACTIVE : Phase.CONFIRMING);
        } else if (phase == Phase.ACTIVE && host.isStale() && !publishing) {
            publishing = true;
            var unused = host.publishState()
                    .whenComplete((done, failure) -> context.later(PUBLISH_RETRY, () -> publishing = false));
        }
    }

    private void check(Region own) {
        enter(Phase.CHECKING);
        context.offload(
                () -> {
                    own.host().catchUp();
                    return true;
                },
                done -> {
                    checked = true;
                    tick();
                },
                this::failed);
    }

    private void start(long now) {
        long epoch = group.masterEpoch();
        enter(Phase.STARTING);
        publish(now);
        context.offload(
                () -> {
                    host.startMaster(epoch);
                    return true;
                },
                done -> started(),
                this::failed);
    }

    private boolean stopServices() {
        host.stopMaster();
        return true;
    }

    private void drained(long now) {
        ActiveRegion next = successor;
        enter(next == null ? Phase.RESIGNED : Phase.SEALED);
        // This fences the log, so that no record follows the seal.
        publish(now);
        if (next == null || region == null) {
            heartbeatNow.run();
            return;
        }
        try {
            sealEnd = region.host().appendSeal(next);
            LOG.info("log sealed for the other region region=[{}] term=[{}]", next.name(), next.term());
        } catch (StoreRefused refused) {
            LOG.error("log not sealed, staying the master reason=[{}]", refused.getMessage());
            successor = null;
            enter(Phase.ACTIVE);
        }
    }

    private void started() {
        if (phase == Phase.STARTING) {
            LOG.info("serving as the master epoch=[{}] syncStateSet=[{}]", group.masterEpoch(), ids(group));
            started = true;
            enter(Phase.ACTIVE);
            tick();
        }
    }

    private void failed(Exception failure) {
        if (phase == Phase.STARTING || phase == Phase.CHECKING) {
            LOG.error("master services did not start; restart the broker", failure);
            enter(Phase.FAILED);
            tick();
        }
    }

    private void enter(Phase next) {
        phase = next;
        phaseNanos = context.nowNanos();
        route = null;
    }

    private void publish(long now) {
        MasterRouting next = phase == Phase.ACTIVE ? MasterRouting.LOCAL : MasterRouting.HOLD;
        if (phase == Phase.FAILED) {
            next = new MasterRouting(MasterRouting.Kind.REFUSE, "the master's services did not start; see its log");
        } else if (phase == Phase.SEALED && successor != null) {
            next = new MasterRouting(
                    MasterRouting.Kind.HOLD,
                    "the group is moving to region " + successor.name()
                            + "; send the request again, and see 'pharos mirror status' if this lasts");
        } else if (shortage != null) {
            // A slave that is about to join makes this brief.
            boolean brief =
                    (now - writableNanos < PAUSE_NANOS && !sender.sessions().isEmpty()) || isFormingNewTerm(now);
            next = new MasterRouting(brief ? MasterRouting.Kind.HOLD : MasterRouting.Kind.REFUSE, shortage);
        }
        if (!next.equals(route)) {
            route = next;
            boolean appends = phase == Phase.STARTING || phase == Phase.ACTIVE || phase == Phase.DRAINING;
            log.fence(appends && shortage == null ? null : next.detail());
            host.route(next);
        }
    }

    /** The first master of a term starts alone in its set, and the other standbys get as long to join as a slave may lag. */
    private boolean isFormingNewTerm(long now) {
        long epoch = group.masterEpoch();
        return epoch == ActiveRegion.firstEpochOf(ActiveRegion.termOf(epoch))
                && phase == Phase.CONFIRMING
                && now - writableNanos < Math.max(ISOLATED_NANOS, set.maxLagNanos());
    }

    /** Stops accepting requests, so that another replica can take over without a failed send. */
    void resign() {
        if (phase == Phase.ACTIVE) {
            enter(Phase.DRAINING);
            host.appendPendingState();
            tick();
        }
    }

    /** As {@link MirroredReplica#switchTo}. */
    void switchTo(Region own, String target, boolean dryRun) {
        if (successor != null && successor.name().equals(target)) {
            return;
        }
        String refusal = successor != null
                ? "a switch to region " + successor.name() + " is under way; wait until it has ended"
                : problem();
        refusal = refusal == null ? own.switchRefusal(target, group.minInSync()) : refusal;
        if (refusal != null || phase != Phase.ACTIVE) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, requireNonNullElse(refusal, MasterRouting.HOLD.detail()));
        }
        if (!dryRun) {
            successor = new ActiveRegion(target, ActiveRegion.termOf(group.masterEpoch()) + 1);
            resign();
        }
    }

    /** The controller wants another master. */
    void stepDown() {
        // After one vain attempt it serves first, so that a successor that never becomes sure cannot keep the group
        // down.
        yielding |= phase == Phase.CONFIRMING && !set.isEstablished();
        resign();
    }

    /** Deals with corrupt records. */
    void repair() {
        if (phase != Phase.CONFIRMING) {
            sender.repair()
                    .step(ids(group).stream()
                            .filter(id -> id != group.masterId())
                            .toList());
        }
    }

    void end() {
        phase = Phase.ENDED;
    }

    boolean hasSuccessor() {
        return group.syncStateSet().stream()
                .anyMatch(member -> !member.unsure() && sender.sessionOf(member.id()) != null);
    }

    ReplicaHeartbeat.@Nullable Proposal proposal() {
        return set.proposal();
    }

    Health health() {
        if (phase == Phase.FAILED) {
            return Health.FAILING;
        }
        if (phase == Phase.RESIGNED) {
            return Health.RESIGNING;
        }
        return context.nowNanos() - connectedNanos > ISOLATED_NANOS ? Health.ISOLATED : Health.OK;
    }

    @Nullable
    String problem() {
        return route == null || route.kind() == MasterRouting.Kind.LOCAL ? null : route.detail();
    }

    ReplicationStatus status(BrokerGroupState current, long ownId, long masterEpoch) {
        List<ReplicationStatus.Slave> slaves = new ArrayList<>();
        for (SlaveSession session : sender.sessions()) {
            var member = current.member(session.slave().id());
            slaves.add(ReplicationStatus.Slave.of(session, member != null && member.inSync()));
        }
        return new ReplicationStatus(true, ownId, masterEpoch, null, -1, slaves, problem());
    }
}
