package io.pharos.broker.failover.internal;

import io.pharos.broker.replication.internal.LogSender;
import io.pharos.broker.replication.internal.ReplicaContext;
import io.pharos.protocol.internal.controller.GroupState;
import io.pharos.protocol.internal.controller.Member;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.store.internal.replica.ReplicaLog;
import java.io.IOException;
import java.time.Duration;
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

    private final ReplicaContext context;
    private final ReplicaLog log;
    private final ReplicaHost host;
    private final LogSender sender;
    private final SyncStateSet set;
    private final Runnable heartbeatNow;
    private GroupState group;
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

    private @Nullable String shortage;
    private @Nullable Route route;

    private enum Phase {
        /** Waits for the set to have the epoch's first record. */
        CONFIRMING,
        STARTING,
        ACTIVE,
        /** Holds new requests until the appended ones are confirmed. */
        DRAINING,
        RESIGNED,
        FAILED,
        ENDED
    }

    Mastership(
            ReplicaContext context,
            ReplicaHost host,
            LogSender sender,
            SyncStateSet set,
            GroupState group,
            Runnable heartbeatNow) {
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

    void update(GroupState next) {
        if (!ids(next).equals(ids(group))) {
            LOG.info("sync state set changed members=[{}] epoch=[{}]", ids(next), next.masterEpoch());
        }
        group = next;
        set.update(next);
        tick();
    }

    private static List<Long> ids(GroupState group) {
        return group.syncStateSet().stream().map(Member::id).toList();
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
            enter(Phase.STARTING);
            publish(now);
            context.offload(this::startServices, done -> started(), this::failed);
        } else if (phase == Phase.DRAINING
                && elapsed > SETTLE_NANOS
                && (log.confirmed() == log.end() || elapsed > DRAIN_NANOS)) {
            enter(Phase.RESIGNED);
            publish(now);
            heartbeatNow.run();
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

    private boolean startServices() throws IOException {
        host.startMaster();
        return true;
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
        if (phase == Phase.STARTING) {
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
        Route next = phase == Phase.ACTIVE ? Route.LOCAL : Route.HOLD;
        if (phase == Phase.FAILED) {
            next = new Route(Route.Kind.REFUSE, "the master's services did not start; see its log");
        } else if (shortage != null) {
            // A slave that is about to join makes this brief.
            boolean brief =
                    now - writableNanos < PAUSE_NANOS && !sender.sessions().isEmpty();
            next = new Route(brief ? Route.Kind.HOLD : Route.Kind.REFUSE, shortage);
        }
        if (!next.equals(route)) {
            route = next;
            boolean appends = phase == Phase.STARTING || phase == Phase.ACTIVE || phase == Phase.DRAINING;
            log.fence(appends && shortage == null ? null : next.detail());
            host.route(next);
        }
    }

    /** Stops accepting requests, so that another replica can take over without a failed send. */
    void resign() {
        if (phase == Phase.ACTIVE) {
            enter(Phase.DRAINING);
            host.appendPendingState();
            tick();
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
        return route == null || route.kind() == Route.Kind.LOCAL ? null : route.detail();
    }
}
