package io.pharos.broker.replication.mirror;

import static java.util.Objects.requireNonNull;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.statelog.GroupLevel;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.replication.stream.SlaveSession;
import io.pharos.broker.retention.tier.StandbyProgress;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.internal.replication.Wire;
import io.pharos.remoting.Exchange;
import io.pharos.server.peer.Peers;
import io.pharos.store.StoreRefused;
import io.pharos.store.replica.ReplicaLog;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mirroring around a replica: its state in the log, the work of a promotion, and the standbys that a master knows. A broker
 * without {@code mirrorRegion} applies the state too, and has no thread for it.
 */
public final class MirrorFeature implements MirrorHost {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorFeature.class);
    private static final Duration RECORD_PERIOD = Duration.ofMillis(200);
    private static final Duration SYNCED_LAG = Duration.ofSeconds(1);

    final StorageFeature storage;
    final MirrorState state = new MirrorState(this::sealed);
    final SavedTails tails;
    final MemberTransfer transfer;

    private final Supplier<BrokerConfig> config;
    private final Offsets offsets;
    private final TierFeature tier;
    private final String name;
    private final GenerationalFile file;
    private final MirrorHandlers handlers = new MirrorHandlers(this);

    private volatile @Nullable Running running;
    private volatile long masterTerm;
    private @Nullable EventLoop thread;
    private @Nullable String reported;
    private CompletableFuture<?> recording = CompletableFuture.completedFuture(null);

    /** The parts of a broker that has a region. */
    record Running(ReplicaContext context, Region region, MirroredReplica replica, Predicate<Exchange> admits) {}

    public MirrorFeature(
            FeatureContext context, StorageFeature storage, Offsets offsets, TierFeature tier, Clients clients) {
        transfer = new MemberTransfer(clients.movingMembers());
        config = context.config();
        this.storage = storage;
        this.offsets = offsets;
        this.tier = tier;
        name = config.get().get(ReplicationKeys.MIRROR_REGION);
        Path directory = config.get().place(BrokerKeys.STORE_PATH_ROOT_DIR).resolve("replication");
        tails = new SavedTails(storage.store().log(), directory.resolve("tails"));
        file = GenerationalFile.sealed(directory.resolve("region"), 2, FileOps.system());
    }

    public boolean isConfigured() {
        return !name.isEmpty();
    }

    /** Creates this broker's region, which {@link #attach} must complete. {@code peers} are for it alone. */
    public Region open(ReplicaContext context, Peers peers) throws IOException {
        BrokerConfig start = config.get();
        byte[] stored = file.load().content().orElse(null);
        Region.Settings settings = new Region.Settings(
                start.identity(),
                name,
                start.get(ReplicationKeys.MIRROR_STANDBY),
                stored == null ? null : ActiveRegion.read(new DataInputStream(new ByteArrayInputStream(stored))));
        EventLoop feeding = new EventLoop("replication-standby");
        thread = feeding;
        StandbyFeed feed = new StandbyFeed(
                new ReplicaContext(
                        context.log(), feeding, context.blocking(), peers, context.clock(), context.random()),
                Duration.ofMillis(start.get(ReplicationKeys.HA_TIMEOUT)));
        return new Region(context, peers, settings, this, feed);
    }

    /** {@code admits} says whether the sender of a request could follow this broker as a standby. */
    public void attach(ReplicaContext context, Region region, MirroredReplica replica, Predicate<Exchange> admits) {
        running = new Running(context, region, replica, admits);
        storage.store().log().pin(() -> retainedFrom(region.feed(), replica));
    }

    /** Stops the thread that feeds the standbys. Idempotent. */
    public void close() {
        if (thread != null) {
            thread.close();
        }
    }

    /** As {@link Feature#contribute}. Replication calls it, because its stages must come first. */
    public void contribute(Contributions broker) {
        broker.state(state);
        handlers.contribute(broker);
        if (!isConfigured()) {
            return;
        }
        broker.stage(Stage.ROLE, request -> isSend(request) ? this::refuseWhileStandbysLag : null);
        broker.extend(StandbyProgress.class, () -> copiedTo(require().region.feed()));
        broker.runtimeInfo(() -> Map.of(GetMirrorStatus.REGION_KEY, name));
        broker.metrics(metrics -> new MirrorMetrics(this).register(metrics.server()));
        broker.onStart(() -> requireNonNull(thread).every(RECORD_PERIOD, this::recordProgress));
    }

    private static boolean isSend(RequestDescriptor<?> request) {
        return List.of(SendMessage.LONG, SendMessage.SHORT, SendMessage.BATCH).contains(request.spec());
    }

    private CompletionStage<Reply> refuseWhileStandbysLag(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        String refusal = require().region.lagRefusal();
        if (refusal != null) {
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, refusal);
        }
        return handler.get();
    }

    /** Throws {@link RequestFailed} on a broker without a region. */
    Running require() {
        Running now = running;
        if (now == null) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "this broker has no region; set mirrorRegion and restart it");
        }
        return now;
    }

    private void sealed() {
        Running now = running;
        if (now != null) {
            now.context.execute(now.region::factsChanged);
        }
    }

    /** Throws {@link RequestFailed} unless a standby belongs to the one other region. */
    public void checkStandby(OpenReplication standby) {
        String region = standby.standbyRegion();
        String problem = ActiveRegion.nameProblem(region);
        if (problem == null && region.equals(name)) {
            problem = "the standby has the master's mirrorRegion; give each region its own name";
        }
        for (Map.Entry<String, MirrorFacts.Known> known : facts().outside(name).entrySet()) {
            if (problem == null
                    && !known.getValue().region().equals(region)
                    && !known.getKey().equals(standby.address())) {
                problem = "a group has two regions, and this one has standbys in "
                        + known.getValue().region() + "; stop them, and run 'pharos mirror remove " + standby.group()
                        + " " + known.getKey() + "'";
            }
        }
        if (problem != null) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, problem);
        }
    }

    /** The standbys, whose builds must support every feature that the group uses. */
    public List<GroupLevel.Peer> peers() {
        return !isConfigured()
                ? List.of()
                : facts().outside(name).entrySet().stream()
                        .map(known -> new GroupLevel.Peer(
                                "the standby at " + known.getKey(),
                                known.getValue().featureLevel(),
                                "run 'pharos mirror remove "
                                        + config.get().identity().name() + " " + known.getKey() + "'"))
                        .toList();
    }

    /** The standbys of a master, with those that are down; empty on another replica. */
    List<GetMirrorStatus.Standby> standbys() {
        StandbyFeed feed = require().region.feed();
        Map<String, String> regions = new TreeMap<>();
        if (feed.isLeading()) {
            facts().outside(name).forEach((address, known) -> regions.put(address, known.region()));
            feed.standbys().forEach((address, standby) -> {
                if (standby.connected()) {
                    regions.put(address, standby.slave().standbyRegion());
                }
            });
        }
        return regions.entrySet().stream()
                .map(standby -> feed.lagOf(standby.getKey(), standby.getValue()))
                .toList();
    }

    /**
     * Retention keeps what the best standby lacks, until the disk reaches its first limit. Only the master knows how much that
     * is, so a slave keeps what its master has. A replica that neither leads nor follows keeps everything, because the other
     * region may have been promoted without the end of this log.
     */
    private long retainedFrom(StandbyFeed feed, MirroredReplica replica) {
        ReplicaLog log = storage.store().log();
        if (!log.hasCapacityFor(log.segmentBytes())) {
            return Long.MAX_VALUE;
        }
        if (feed.isLeading()) {
            // A session starts at the last record that its standby has.
            return copiedTo(feed) - 1;
        }
        ReplicationStatus status = replica.status();
        if (status.master() || status.problem() != null) {
            return 0;
        }
        return replica.standby() != null || facts().outside(name).isEmpty() ? Long.MAX_VALUE : replica.masterStart();
    }

    /** See {@link StandbyProgress}. The best standby counts, because a promotion chooses it. */
    private long copiedTo(StandbyFeed feed) {
        return facts().outside(name).isEmpty()
                ? Long.MAX_VALUE
                : feed.standbys().values().stream()
                        .mapToLong(StandbyFeed.Standby::acknowledged)
                        .max()
                        .orElse(0);
    }

    /** Before a master of an epoch starts its services. */
    public void startMaster(long epoch, Contributions.Task services) throws IOException {
        long term = ActiveRegion.termOf(epoch);
        catchUp();
        boolean promoted = facts().startedTerm() < term && !require().region.isGranted(term);
        if (promoted) {
            LOG.warn("region promoted, consumers of lost messages are moved back term=[{}]", term);
            offsets.replicated().setLogComplete(false);
        }
        String formerMaster = require().region.formerLeader();
        if (facts().startedTerm() < term && !promoted && formerMaster != null) {
            transfer.takeFrom(formerMaster, require().context);
        }
        services.run();
        if (promoted) {
            try {
                tier.claimNextGeneration();
            } catch (StoreRefused refused) {
                LOG.warn("tiered storage not claimed, the next master repeats it reason=[{}]", refused.getMessage());
                return;
            }
        }
        masterTerm = term;
    }

    /** Appends what a master knows and its log lacks, one record at a time. */
    private void recordProgress() {
        byte[] change = recording.isDone() && storage.role().isMaster() ? nextChange() : null;
        try {
            if (change != null) {
                recording = storage.state().commit(state, change).orTimeout(5, TimeUnit.SECONDS);
            }
        } catch (StoreRefused refused) {
            if (storage.store().fenced().isEmpty()
                    && !String.valueOf(refused.getMessage()).equals(reported)) {
                reported = String.valueOf(refused.getMessage());
                LOG.warn("standbys not recorded, so the region cannot be switched reason=[{}]", reported);
            }
        }
    }

    private byte @Nullable [] nextChange() {
        MirrorFacts facts = facts();
        if (facts.startedTerm() < masterTerm) {
            return MirrorState.started(masterTerm);
        }
        StandbyFeed feed = require().region.feed();
        for (StandbyFeed.Standby standby : feed.standbys().values()) {
            SlaveSession.Slave slave = standby.slave();
            MirrorFacts.Known known = new MirrorFacts.Known(slave.standbyRegion(), slave.featureLevel());
            if (standby.connected() && !known.equals(facts.standbys().get(slave.address()))) {
                return MirrorState.putStandby(slave.address(), known);
            }
        }
        return facts.syncedTerm() < masterTerm && feed.hasStandbyWithin(SYNCED_LAG)
                ? MirrorState.synced(masterTerm)
                : null;
    }

    /** See {@link SavedTails#save}. */
    public void saveTail(long epoch, long from) throws IOException {
        tails.save(epoch, from);
    }

    @Override
    public List<String> nameServers() {
        return config.get().list(BrokerKeys.NAMESRV_ADDR);
    }

    @Override
    public MirrorFacts facts() {
        return state.facts();
    }

    @Override
    public void catchUp() throws IOException {
        storage.state().catchUp();
    }

    @Override
    public long appendSeal(ActiveRegion next) {
        return storage.state().appendLast(state, MirrorState.seal(next));
    }

    @Override
    public void remember(ActiveRegion active) throws IOException {
        file.write(Wire.encode(active, ActiveRegion::write));
    }

    @Override
    public Duration maxLag() {
        return Duration.ofSeconds(config.get().get(ReplicationKeys.MIRROR_MAX_LAG_SECONDS));
    }
}
