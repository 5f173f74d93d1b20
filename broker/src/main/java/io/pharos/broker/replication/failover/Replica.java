package io.pharos.broker.replication.failover;

import io.pharos.broker.replication.mirror.MirroredReplica;
import io.pharos.broker.replication.mirror.Region;
import io.pharos.broker.replication.mirror.StandbyRole;
import io.pharos.broker.replication.stream.EpochHistory;
import io.pharos.broker.replication.stream.Follower;
import io.pharos.broker.replication.stream.LogMismatchException;
import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.LogState;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's role under the controller. Each new master epoch fences the log and ends the previous role before the next
 * one starts. That fence needs no clock: a master cannot confirm anything without its whole sync state set, and a
 * replica that knows of a later epoch acknowledges nothing to it. Runs on the replication loop.
 *
 * <pre>
 * state     event                                     next state
 * any       a new epoch names it as the master        Master, once it has begun the epoch in its log
 * any       a new epoch names another master          Slave; it reconnects until the epoch ends
 * any       a new epoch has no master                 No role, as at its start
 * any       the other region is active                Standby
 * Standby   its own region is active                  as for a new epoch
 * Slave     a new copy could restore its log's start  No role, in a new incarnation
 * any       its role cannot start, or its log differs Failed, until the next epoch
 * any       the broker stops                          Stopped
 * </pre>
 */
public final class Replica implements MirroredReplica {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration FIRST_RETRY = Duration.ofMillis(20);
    private static final Duration MAX_RETRY = Duration.ofMillis(500);
    private static final long RECOPY_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();
    private static final String NO_MASTER =
            "the group has no master; start the members of its sync state set, or see 'pharos broker elect --help'";
    private static final String SLAVE = "this broker is a slave; send to the master of its group";
    private static final String STANDBY = "this broker is a standby; send to the master in the other region";

    /** A new standby stays registered this long, so that replicas and tools find it until it follows the new master. */
    private static final Duration WITHDRAW_DELAY = Duration.ofSeconds(3);

    private final ReplicaContext context;
    private final ReplicaLog log;
    private final Settings settings;
    private final ReplicaHost host;
    private final LogSender sender;
    private final EpochHistory epochs;
    private final SyncRules rules;
    private final ControllerLink link;
    private final @Nullable Region region;
    private final TroubleLog troubles = new TroubleLog();
    private final AtomicBoolean woken = new AtomicBoolean();
    private ReplicaHeartbeat.Identity identity;

    private volatile @Nullable BrokerGroupState group;
    private volatile long id;
    private volatile @Nullable Follower follower;
    private volatile @Nullable StandbyRole standby;

    /** What the last heartbeat said of the regions; null before the first. */
    private ReplicaHeartbeat.@Nullable Mirror reportedMirror;

    /** Whether appends may be confirmed without a report from a slave. */
    private volatile boolean alone;

    private volatile ReplicationStatus status;
    private @Nullable Mastership mastership;

    /** The epoch of the current role. Work that was started for another one is discarded. */
    private long epoch = -1;

    private Duration retry = FIRST_RETRY;
    private @Nullable String problem;
    private boolean stepDown;
    private boolean forgotten;

    /** Whether its next session may start with a new copy of the log. It has acknowledged nothing in this incarnation. */
    private boolean recopy;

    private @Nullable Long recopyNanos;
    private boolean failed;
    private boolean leaving;
    private boolean stopped;

    /**
     * The settings of a replica.
     *
     * @param maxLag after which a master drops a slave from the sync state set
     * @param learner whether it never joins the set
     */
    public record Settings(
            ReplicaHeartbeat.Identity identity, List<String> controllers, Duration maxLag, boolean learner) {}

    /** Creates a replica over a fenced log. {@code region} is null for a group in one region. */
    public Replica(
            ReplicaContext context,
            Settings settings,
            ReplicaHost host,
            LogSender sender,
            EpochHistory epochs,
            @Nullable Region region) {
        this(context, settings, host, sender, epochs, region, new SyncRules());
    }

    Replica(
            ReplicaContext context,
            Settings settings,
            ReplicaHost host,
            LogSender sender,
            EpochHistory epochs,
            @Nullable Region region,
            SyncRules rules) {
        this.region = region;
        this.context = context;
        this.log = context.log();
        this.settings = settings;
        identity = settings.identity;
        this.host = host;
        this.sender = sender;
        this.epochs = epochs;
        this.rules = rules;
        link = new ControllerLink(
                context, settings.controllers, this::heartbeat, this::received, host::controllersChanged);
        status = describe();
    }

    public void start() {
        log.onAdvance(this::logAdvanced);
        if (region == null) {
            link.send();
        } else {
            region.start(this::regionChanged);
        }
        tick();
    }

    /** Ends all replication. The log is fenced afterwards. */
    public void stop() {
        stopped = true;
        link.stop();
        if (region != null) {
            region.stop();
        }
        epoch = -1;
        endRole("the broker is stopping; send to another broker");
    }

    /** Prepares to stop: a master hands its role over. False if no replica could take it. */
    public boolean leave() {
        leaving = true;
        if (mastership == null) {
            link.send();
            return true;
        }
        if (!mastership.hasSuccessor() || link.problem() != null) {
            return false;
        }
        mastership.resign();
        return true;
    }

    /** Thread-safe. */
    @Override
    public ReplicationStatus status() {
        return status;
    }

    @Override
    public long masterStart() {
        Follower session = follower;
        return session == null ? 0 : session.masterStart();
    }

    /** The configured controllers, or all of them if fewer are configured. Thread-safe. */
    @Override
    public List<String> controllers() {
        return link.controllers();
    }

    /** The controller's last word; null before the first. Thread-safe. */
    @Override
    public @Nullable BrokerGroupState group() {
        return group;
    }

    /** The id that the controller gave this replica; 0 before that. Thread-safe. */
    public long id() {
        return id;
    }

    @Override
    public @Nullable StandbyRole standby() {
        return standby;
    }

    @Override
    public long lastEpoch() {
        return log.end() > log.start() ? epochs.lastEpoch(log.end()) : 0;
    }

    @Override
    public void switchTo(String target, boolean dryRun) {
        if (mastership == null || region == null) {
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "this broker is not the master; try again");
        }
        mastership.switchTo(region, target, dryRun);
    }

    private ReplicaHeartbeat heartbeat(long sequence) {
        BrokerGroupState known = group;
        ReplicaHeartbeat.Mirror mirror = region == null ? ReplicaHeartbeat.Mirror.NONE : region.forHeartbeat(known);
        reportedMirror = mirror;
        return new ReplicaHeartbeat(
                identity,
                sequence,
                known == null ? 0 : known.version(),
                position(),
                health(),
                mastership == null ? null : mastership.proposal(),
                logState(),
                Build.CURRENT,
                host.usedLevel(),
                mirror,
                known == null ? null : new ReplicaHeartbeat.Answer(id, false, known));
    }

    private ReplicaHeartbeat.Position position() {
        long end = log.firstCorrupt() < 0 ? log.end() : log.firstCorrupt();
        long held = log.end() > log.start() ? end : 0;
        return new ReplicaHeartbeat.Position(Math.max(0, epoch), epochs.lastEpoch(held), held);
    }

    private LogState logState() {
        boolean corrupt = log.firstCorrupt() >= 0 || log.corruptRecord() >= 0;
        return new LogState(log.start(), epochs.origin(), log.lacksUnexpired(), corrupt, host.isStale());
    }

    private Health health() {
        Health role = mastership == null ? Health.OK : mastership.health();
        if (leaving && (mastership == null || role == Health.RESIGNING)) {
            return Health.LEAVING;
        }
        // An empty standby must not become the first master.
        boolean emptyStandby = region != null && region.isStandby(group) && log.end() == log.start();
        if ((settings.learner || emptyStandby) && mastership == null) {
            return Health.LEARNER;
        }
        return failed || !host.isHealthy() ? Health.FAILING : role;
    }

    private void received(ReplicaHeartbeat.Answer answer) {
        BrokerGroupState next = answer.group();
        BrokerGroupState known = group;
        GroupReplica self = next.member(answer.id());
        boolean recreated = known != null && known.created() != next.created();
        if (recreated && standby == null && (next.master() == null || next.masterEpoch() <= epoch)) {
            forgotten = true;
            return;
        }
        if (self == null || self.incarnation() != identity.incarnation()) {
            return;
        }
        forgotten = false;
        if (known == null || recreated || next.version() > known.version()) {
            id = answer.id();
            group = next;
            if (region != null) {
                region.learnFrom(next);
            }
            if (region != null && region.isStandby(next)) {
                standBy(region);
            } else if (next.masterEpoch() != epoch) {
                GroupReplica before = known == null || recreated ? null : known.member(id);
                changeRole(next, before != null && before.inSync() && (!before.unsure() || log.survivedCrash()));
            } else if (mastership != null) {
                mastership.update(next);
                alone = next.minInSync() == 1;
            }
        }
        if (follower != null && self.inSync() && !self.unsure() && !log.isMarkedIntact()) {
            context.offload(this::markIntact, done -> {}, why -> {});
        }
        stepDown = answer.stepDown() && next.masterEpoch() == epoch;
        if (stepDown && mastership != null) {
            mastership.stepDown();
        }
        status = describe();
    }

    private void regionChanged() {
        BrokerGroupState current = group;
        if (region == null || stopped || !region.hasSurveyed()) {
            return;
        }
        if (current != null && region.isStandby(current)) {
            standBy(region);
        } else if (current != null && standby != null) {
            changeRole(current, false);
        }
        if (!region.forHeartbeat(current).equals(reportedMirror)) {
            link.send();
        }
        status = describe();
    }

    /** Follows the other region. It does not wait for this region's controllers, which learn of it from the heartbeat. */
    private void standBy(Region own) {
        StandbyRole role = standby;
        if (role == null) {
            epoch = -1;
            failed = false;
            endRole(STANDBY);
            LOG.info("following the other region as a standby ownId=[{}]", id);
            StandbyRole next = new StandbyRole(context, own, host, epochs, identity, id);
            role = next;
            standby = next;
            context.offload(this::stopMaster, done -> next.start(), why -> broken(-1, why));
            context.later(WITHDRAW_DELAY, () -> {
                if (next.equals(standby)) {
                    host.withdraw();
                }
            });
        }
        role.review();
        Region.Leader leader = own.leader();
        host.route(leader == null ? MasterRouting.HOLD : new MasterRouting(MasterRouting.Kind.RELAY, leader.address()));
    }

    private void changeRole(BrokerGroupState next, boolean wasInSync) {
        long mine = next.masterEpoch();
        GroupReplica master = next.master();
        epoch = mine;
        failed = false;
        retry = FIRST_RETRY;
        endRole(SLAVE);
        LOG.info("master epoch changed epoch=[{}] masterId=[{}] ownId=[{}]", mine, next.masterId(), id);
        if (master != null && master.id() == id) {
            problem = MasterRouting.HOLD.detail();
            host.route(MasterRouting.HOLD);
            long incarnation = identity.incarnation();
            recopy = false;
            context.offload(
                    () -> beginEpoch(mine, incarnation, wasInSync),
                    markerEnd -> lead(mine, markerEnd),
                    why -> broken(mine, why));
            return;
        }
        problem = master == null ? NO_MASTER : null;
        host.route(
                master == null
                        ? new MasterRouting(MasterRouting.Kind.HOLD, NO_MASTER)
                        : new MasterRouting(MasterRouting.Kind.RELAY, master.address()));
        if (!leaving) {
            host.announce(id, mine);
        }
        context.offload(this::stopMaster, done -> follow(mine), why -> broken(mine, why));
    }

    private void endRole(String reason) {
        log.fence(reason);
        Follower previous = follower;
        if (previous != null) {
            previous.stop();
            follower = null;
        }
        if (mastership != null) {
            mastership.end();
            mastership = null;
        }
        StandbyRole following = standby;
        if (following != null) {
            following.stop();
            standby = null;
        }
        alone = false;
        sender.stop();
        if (region != null) {
            region.feed().stop();
        }
    }

    private boolean markIntact() {
        log.markIntact();
        return true;
    }

    private boolean stopMaster() {
        host.stopMaster();
        return true;
    }

    private long beginEpoch(long number, long incarnation, boolean wasInSync) throws IOException {
        host.stopMaster();
        log.flush();
        long term = ActiveRegion.termOf(number);
        if (region != null && term != ActiveRegion.termOf(lastEpoch())) {
            host.elected(region.isGranted(term));
        } else {
            // A restored log has no epoch.
            host.elected(wasInSync && !epochs.before(log.end()).isEmpty());
        }
        // Records after the corruption get confirmed now, so it must never truncate them to fetch it again.
        if (log.firstCorrupt() >= 0) {
            host.markStale();
        }
        log.acceptCorruption();
        if (log.end() == log.start()) {
            epochs.forget();
        }
        epochs.begin(new Epoch(number, incarnation, log.end()));
        return host.beginEpoch();
    }

    private void lead(long mine, long markerEnd) {
        BrokerGroupState current = group;
        if (epoch != mine || current == null) {
            return;
        }
        SyncStateSet set = new SyncStateSet(log, sender, rules, current, markerEnd, settings.maxLag);
        Mastership role = new Mastership(context, host, sender, set, current, link::send, region);
        mastership = role;
        problem = null;
        alone = current.minInSync() == 1;
        sender.start(mine, epochs.all(), role::advanced);
        if (region != null) {
            region.feed().start(mine, epochs.all());
        }
        host.announce(0, mine);
        if (stepDown) {
            role.stepDown();
        }
        role.tick();
    }

    private void follow(long mine) {
        BrokerGroupState current = group;
        GroupReplica master = current == null ? null : current.master();
        if (epoch != mine || current == null || master == null) {
            return;
        }
        Follower next = new Follower(context, master.address(), host, epochs, why -> followerEnded(mine, why));
        follower = next;
        if (recopy && SyncStateSet.hasEnoughWithout(current, id)) {
            next.allowRecopy();
        }
        recopy = false;
        OpenReplication self = new OpenReplication(
                current.name(), id, identity.address(), identity.incarnation(), mine, settings.learner);
        next.start(self, master.build());
    }

    /**
     * A log gets its lost start back only by a new copy. The replica first registers as after a crash, which makes it unsure
     * and voids any proposal that names it, so that it cannot be elected with a partial copy.
     */
    private void restoreHead() {
        Follower session = follower;
        BrokerGroupState current = group;
        if (session == null
                || current == null
                || forgotten
                || !session.couldRestoreHead()
                || !SyncStateSet.hasEnoughWithout(current, id)
                || (recopyNanos != null && context.nowNanos() - recopyNanos < RECOPY_PAUSE_NANOS)) {
            return;
        }
        recopyNanos = context.nowNanos();
        context.offload(
                host::nextIncarnation,
                next -> {
                    if (session.equals(follower)) {
                        epoch = -1;
                        endRole(SLAVE);
                        identity = identity.restartedAs(next);
                        recopy = true;
                        link.send();
                    }
                },
                failure -> LOG.error("replica identity not written; check the disk", failure));
    }

    private void followerEnded(long mine, Exception reason) {
        long incarnation = identity.incarnation();
        if (reason instanceof LogMismatchException) {
            broken(mine, reason);
            return;
        }
        problem = "not connected to the master: " + reason.getMessage();
        context.later(retry, () -> {
            if (incarnation == identity.incarnation()) {
                follow(mine);
            }
        });
        retry = retry.compareTo(MAX_RETRY) < 0 ? retry.plus(FIRST_RETRY) : MAX_RETRY;
    }

    /** The role cannot continue in this epoch. */
    private void broken(long mine, Exception reason) {
        if (epoch == mine) {
            failed = true;
            problem = reason.getMessage();
            LOG.error("replication stopped epoch=[{}] reason=[{}]", mine, problem);
        }
    }

    /** Runs on every append, on any thread. */
    private void logAdvanced() {
        Follower current = follower;
        StandbyRole following = standby;
        if (current != null) {
            current.logAdvanced();
        } else if (following != null) {
            following.logAdvanced();
        } else if (alone && !woken.getAndSet(true)) {
            context.execute(() -> {
                woken.set(false);
                if (mastership != null) {
                    mastership.advanced();
                }
            });
        }
    }

    private void tick() {
        if (stopped) {
            return;
        }
        if (mastership != null) {
            mastership.tick();
            mastership.repair();
        }
        StandbyRole following = standby;
        if (following != null) {
            following.review();
        }
        restoreHead();
        status = describe();
        String trouble = link.problem() == null ? status.problem() : link.problem();
        if (forgotten) {
            trouble = "the controller has lost its state of this group, so there is no failover; run 'pharos recover "
                    + identity.group() + "'";
        }
        troubles.tick(trouble, failed);
        context.later(TICK, this::tick);
    }

    private ReplicationStatus describe() {
        BrokerGroupState current = group;
        if (current == null) {
            return new ReplicationStatus(false, 0, 0, null, -1, List.of(), "no role yet: " + link.problem());
        }
        StandbyRole following = standby;
        if (following != null) {
            return following.status();
        }
        if (mastership != null) {
            return mastership.status(current, id, epoch);
        }
        Follower session = follower;
        GroupReplica master = current.master();
        GroupReplica self = current.member(id);
        String trouble = Objects.requireNonNullElse(problem, "connecting to the master");
        if (session != null && session.isFollowing()) {
            retry = FIRST_RETRY;
            problem = null;
            boolean ready = settings.learner || (self != null && self.inSync() && !self.unsure());
            trouble = ready ? null : "catching up with the master";
        }
        return new ReplicationStatus(
                false,
                id,
                epoch,
                master == null ? null : master.address(),
                session == null ? -1 : session.masterEnd(),
                List.of(),
                trouble);
    }
}
