package io.pharos.broker.replication.mirror;

import io.pharos.broker.replication.stream.EpochHistory;
import io.pharos.broker.replication.stream.Follower;
import io.pharos.broker.replication.stream.LogMismatchException;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.replication.stream.SlaveState;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.OpenReplication;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A replica that follows the master in the other region, and finds the next one when that fails. Runs on the loop. */
public final class StandbyRole {
    /** Added to the ids of standbys, because each region's controllers count from 1. */
    private static final long ID_BASE = 1_000_000;

    private static final Duration RETRY = Duration.ofMillis(100);
    private static final Duration SLOW_RETRY = Duration.ofSeconds(1);
    private static final Duration MISMATCH_RETRY = Duration.ofSeconds(10);
    private static final int FAST_RETRIES = 20;

    private final ReplicaContext context;
    private final Region region;
    private final SlaveState state;
    private final EpochHistory epochs;
    private final ReplicaHeartbeat.Identity identity;
    private final long id;

    private volatile @Nullable Follower follower;
    private Region.@Nullable Leader leader;
    private String problem =
            "no master of the other region is known; if that region is lost, see 'pharos mirror promote'";
    private int failures;
    private boolean started;
    private boolean stopped;
    private volatile long masterEnd = -1;
    private volatile @Nullable Long heardNanos;

    /** {@code id} is that of the replica at its own controllers. */
    public StandbyRole(
            ReplicaContext context,
            Region region,
            SlaveState state,
            EpochHistory epochs,
            ReplicaHeartbeat.Identity identity,
            long id) {
        this.context = context;
        this.region = region;
        this.state = state;
        this.epochs = epochs;
        this.identity = identity;
        this.id = id;
    }

    /** The master's services have stopped, so the log may change. */
    public void start() {
        started = true;
        review();
    }

    public void stop() {
        stopped = true;
        region.setSearching(false);
        endSession();
    }

    /** To be called regularly, and when the region's leader may have changed. */
    public void review() {
        if (stopped) {
            return;
        }
        Follower session = follower;
        boolean following = session != null && session.isFollowing();
        if (session != null && following) {
            failures = 0;
            masterEnd = session.masterEnd();
            heardNanos = session.heardNanos();
        }
        region.setSearching(!following);
        Region.Leader next = region.leader();
        // A deposed master may lack confirmed records that this log has.
        if (started
                && next != null
                && !next.equals(leader)
                && next.epoch() >= epochs.lastEpoch(context.log().end())) {
            leader = next;
            failures = 0;
            problem = "connecting to the master " + next.address();
            follow(next);
        }
    }

    private void endSession() {
        Follower previous = follower;
        follower = null;
        if (previous != null) {
            previous.stop();
        }
    }

    private void follow(Region.Leader master) {
        endSession();
        Follower next = new Follower(context, master.address(), state, epochs, this::ended);
        follower = next;
        next.start(new OpenReplication(
                identity.group(),
                ID_BASE + id,
                identity.address(),
                identity.incarnation(),
                master.epoch(),
                true,
                Build.CURRENT,
                region.name()));
    }

    private void ended(Exception reason) {
        Follower failed = follower;
        boolean mismatch = reason instanceof LogMismatchException;
        problem = (mismatch ? "" : "not connected to the master in the other region: ") + reason.getMessage();
        Duration pause = ++failures <= FAST_RETRIES ? RETRY : SLOW_RETRY;
        context.later(mismatch ? MISMATCH_RETRY : pause, () -> {
            if (!stopped && leader != null && Objects.equals(failed, follower)) {
                follow(leader);
            }
        });
    }

    /** As {@link Follower#logAdvanced}. Thread-safe. */
    public void logAdvanced() {
        Follower session = follower;
        if (session != null) {
            session.logAdvanced();
        }
    }

    /** The master's confirm offset as last received, also after the session has ended; negative if unknown. Thread-safe. */
    public long lastMasterEnd() {
        return masterEnd;
    }

    /** Milliseconds since the last response of a master; negative if there was none. Thread-safe. */
    public long silentMillis() {
        Long heard = heardNanos;
        return heard == null ? -1 : TimeUnit.NANOSECONDS.toMillis(context.nowNanos() - heard);
    }

    public ReplicationStatus status() {
        Follower session = follower;
        boolean following = session != null && session.isFollowing();
        Region.Leader master = leader;
        return new ReplicationStatus(
                false,
                id,
                master == null ? 0 : master.epoch(),
                master == null ? null : master.address(),
                session != null && following ? session.masterEnd() : -1,
                List.of(),
                following ? null : problem);
    }
}
