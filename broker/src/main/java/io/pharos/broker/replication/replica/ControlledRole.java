package io.pharos.broker.replication.replica;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.replication.failover.LearnedControllers;
import io.pharos.broker.replication.failover.MasterGate;
import io.pharos.broker.replication.failover.MasterRouting;
import io.pharos.broker.replication.failover.Replica;
import io.pharos.broker.replication.failover.ReplicaFiles;
import io.pharos.broker.replication.failover.ReplicaHost;
import io.pharos.broker.replication.failover.RouteHandover;
import io.pharos.broker.replication.mirror.MirrorFeature;
import io.pharos.broker.replication.mirror.Region;
import io.pharos.broker.replication.stream.MasterHandlers;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.remoting.Exchange;
import io.pharos.server.peer.Peers;
import io.pharos.store.replica.AckPolicy;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker whose role the controller decides. Connects the {@link Replica} to the rest of the broker. */
final class ControlledRole implements RoleMode, ReplicaHost {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledRole.class);
    private static final Duration HAND_OVER = Duration.ofSeconds(4);
    private static final Duration MASTER_GONE = Duration.ofSeconds(3);
    private static final long STUCK_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long MIN_LAG_MILLIS = 500;
    private static final int MIN_TIMEOUT_MILLIS = 1_000;
    private static final int MAX_ADMITTED = 256;

    private final ReplicationFeature replication;
    private final BrokerConfig config;
    private final StorageFeature storage;
    private final ReplicaLog log;
    private final ReplicaFiles replicaFiles;
    private final LearnedControllers learned;
    private final MirrorFeature mirror;
    private final Replica replica;
    private final EventLoop relaying;
    private final MasterGate gate;
    private final RouteHandover routes;

    /** Connections that may relay. Owned by the relaying thread. */
    private final Set<Long> admitted = new HashSet<>();

    private volatile @Nullable Long demotedNanos;
    private long lastStored;
    private long storedNanos;

    ControlledRole(ReplicationFeature replication, Path directory) throws IOException {
        this.replication = replication;
        config = replication.config.get();
        storage = replication.storage;
        log = storage.store().log();
        Clock clock = replication.context.clock();
        storedNanos = clock.monotonicNanos();
        replicaFiles =
                new ReplicaFiles(directory, log, storage.store().reserve().forSmallFiles(), clock);
        learned = new LearnedControllers(directory, FileOps.system());
        Replica.Settings settings = new Replica.Settings(
                replicaFiles.identity(
                        config.identity(),
                        config.whole(ReplicationKeys.MIN_IN_SYNC),
                        Math.max(MIN_TIMEOUT_MILLIS, config.whole(ReplicationKeys.CONTROLLER_TIMEOUT))),
                learned.before(config.list(ReplicationKeys.CONTROLLER_ADDR)),
                Duration.ofMillis(Math.max(MIN_LAG_MILLIS, config.get(ReplicationKeys.MAX_LAG))),
                config.get(ReplicationKeys.LEARNER));
        mirror = replication.mirror;
        Region region = mirror.isConfigured() ? mirror.open(replication.context, replication.newPeers("region")) : null;
        replica = new Replica(replication.context, settings, this, replication.sender, replicaFiles.epochs(), region);
        if (region != null) {
            mirror.attach(replication.context, region, replica, replication.admission::isTrusted);
            replication.handlers.serve(new MasterHandlers.Standbys(region.feed().sender(), mirror::checkStandby));
        }
        storage.state()
                .level()
                .peers(() -> Stream.concat(
                                replication.levels.peersIn(replica.group()).stream(), mirror.peers().stream())
                        .toList());
        routes = new RouteHandover(replication.context, config.identity(), replication.nameServers::registeredWith);
        Peers relays = replication.newPeers("relay");
        relaying = new EventLoop("relay");
        gate = new MasterGate(relaying, relays, clock, replica::id);
    }

    @Override
    public void prepare() throws IOException {
        replication.snapshots.resume();
        log.policy(AckPolicy.CONFIRMED, Duration.ofMillis(config.get(ReplicationKeys.SLAVE_TIMEOUT)));
    }

    @Override
    public void contribute(Contributions broker) {
        gate.enter(broker.requests(), this::admit, broker.dispatcher());
        broker.stage(
                Stage.ROLE,
                request -> request.servedBy() == RequestDescriptor.ServedBy.MASTER_VIA_RELAY
                        ? gate.guard(request.spec())
                        : null);
        broker.metrics(metrics -> metrics.server()
                .counter("pharos_relayed_requests_total", "Requests relayed to the master.", gate::relayed));
    }

    private void admit(Exchange exchange, long id) {
        if (!admitted.contains(exchange.connection().id())) {
            replication.admission.check(exchange, () -> members(id));
            if (admitted.size() >= MAX_ADMITTED) {
                admitted.clear();
            }
            admitted.add(exchange.connection().id());
        }
    }

    @Override
    public void start() {

        replication.loop.execute(replica::start);
    }

    @Override
    public List<String> members(long id) {
        BrokerGroupState group = replica.group();
        GroupReplica member = group == null ? null : group.member(id);
        return member == null ? List.of() : List.of(member.address());
    }

    @Override
    public ReplicationStatus status() {
        return replica.status();
    }

    @Override
    public List<Epoch> epochs() {
        return replicaFiles.epochs().before(log.end() > log.start() ? log.end() : 0);
    }

    @Override
    public Map<String, String> details() {
        BrokerGroupState group = replica.group();
        Map<String, String> details = new HashMap<>();
        details.put(RuntimeKeys.CONTROLLER_ADDR, String.join(";", replica.controllers()));
        details.put(RuntimeKeys.LOG_EPOCHS, Epoch.format(epochs()));
        if (group != null) {
            details.put(RuntimeKeys.MASTER_EPOCH, Long.toString(group.masterEpoch()));
            details.put(RuntimeKeys.MIN_IN_SYNC_REPLICAS, Integer.toString(group.minInSync()));
            details.put(
                    RuntimeKeys.SYNC_STATE_SET,
                    group.syncStateSet().stream()
                            .map(member -> Long.toString(member.id()))
                            .collect(Collectors.joining(",")));
        }
        return details;
    }

    @Override
    public void handOver() {
        if (replication.loop.submit(replica::leave).join() && !replication.await(HAND_OVER, () -> !status().master())) {
            LOG.warn("stopping as the master, because no successor was elected");
        }
        if (!status().master() && routes.isRegisteredAsMaster()) {
            // The next step of the stop unregisters.
            replication.context.execute(() -> routes.afterSuccessor(() -> {}));
            var unused = replication.await(HAND_OVER, () -> !routes.isRegisteredAsMaster());
        }
    }

    /** Clients that poll their routes still send here for a while. */
    @Override
    public void finish(BooleanSupplier hasClients) {
        Duration period = Duration.ofSeconds(config.get(ReplicationKeys.LEAVE_RELAY_SECONDS));
        BooleanSupplier unneeded = () -> {
            Long demoted = demotedNanos;
            return demoted == null
                    || status().master()
                    || replication.context.nowNanos() - demoted > period.toNanos()
                    || !(hasClients.getAsBoolean() || gate.wasUsedWithin(period));
        };
        if (!unneeded.getAsBoolean()) {
            LOG.info("relaying to the new master before the stop maxSeconds=[{}]", period.toSeconds());
        }
        while (!unneeded.getAsBoolean() && replication.await(MASTER_GONE, () -> status().masterEnd() >= 0)) {
            var unused = replication.await(Duration.ofSeconds(1), unneeded);
        }
    }

    @Override
    public void stop() {
        var unused = replication
                .loop
                .submit(() -> {
                    replica.stop();
                    return true;
                })
                .join();
        relaying.close();
        stopMaster();
    }

    @Override
    public void closed() {
        try {
            if (storage.store().isClean() && log.firstCorrupt() < 0) {
                replicaFiles.closedCleanly(log.end());
            }
        } catch (IOException failure) {
            LOG.warn("clean stop not recorded, the replica must catch up before it can be elected", failure);
        }
    }

    @Override
    public void stopMaster() {
        storage.state().follow();
        storage.role().becomeSlave();
    }

    @Override
    public long beginEpoch() throws IOException {
        replication.snapshots.abandon();
        storage.state().lead();

        log.fence(null);
        try {
            boolean hasRecords = log.end() > log.start();
            storage.state().appendMarker();
            if (hasRecords) {
                replication.offsets.replicated().appendLoss();
            }
        } finally {
            log.fence("the group is changing its master; send the request again");
        }
        log.flush();
        return log.end();
    }

    @Override
    public void elected(boolean isLogComplete) {
        replication.offsets.replicated().setLogComplete(isLogComplete);
    }

    @Override
    public void startMaster(long epoch) throws IOException {
        if (mirror.isConfigured()) {
            mirror.startMaster(epoch, storage::becomeMaster);
        } else {
            storage.becomeMaster();
        }
    }

    @Override
    public void saveTail(long epoch, long from) throws IOException {
        mirror.saveTail(epoch, from);
    }

    @Override
    public void appendPendingState() {
        // Not on the replication loop: an offset reset may hold the table while it waits for the slaves.
        replication.polling.execute(replication.offsets::note);
    }

    @Override
    public boolean isHealthy() {
        long now = replication.context.nowNanos();
        if (log.stored() != lastStored || log.stored() == log.end()) {
            lastStored = log.stored();
            storedNanos = now;
        }
        return storage.store().refusal().isEmpty()
                && storage.state().problem() == null
                && !replication.isUnfit()
                && now - storedNanos < STUCK_NANOS
                && TimeUnit.MILLISECONDS.toNanos(storage.store().appendingMillis()) < STUCK_NANOS;
    }

    @Override
    public int usedLevel() {
        return storage.state().level().inUse();
    }

    @Override
    public void route(MasterRouting route) {
        if (route.kind() == MasterRouting.Kind.RELAY && status().master()) {
            demotedNanos = replication.context.nowNanos();
        }
        gate.route(route);
    }

    @Override
    public void controllersChanged(List<String> addresses) {
        learned.set(addresses, replication.context.blocking());
    }

    @Override
    public void announce(long brokerId, long epoch) {
        if (brokerId == 0) {
            replication.nameServers.store().elected(replicaFiles.epochs().all());
        }
        Runnable change = () -> replication.nameServers.announce(brokerId, epoch, null, response -> {});
        if (brokerId != 0 && hasMasterElsewhere()) {
            routes.afterSuccessor(change);
        } else {
            routes.now(brokerId == 0, change);
        }
    }

    /** The controllers empty the set when another replica reports that the other region has taken over. */
    private boolean hasMasterElsewhere() {
        BrokerGroupState group = replica.group();
        return group != null
                && (group.master() != null
                        || (mirror.isConfigured() && group.syncStateSet().isEmpty()));
    }

    @Override
    public void withdraw() {
        routes.afterSuccessor(replication.nameServers::withdraw);
    }

    @Override
    public void truncate(long offset) throws IOException {
        replication.snapshots.truncate(offset);
    }

    @Override
    public boolean isStale() {
        return replication.snapshots.isStale();
    }

    @Override
    public boolean copyFrom(String master, long session) throws IOException {
        return replication.snapshots.copyFrom(master, session);
    }

    @Override
    public void markStale() throws IOException {
        replication.snapshots.markStale();
    }

    @Override
    public CompletableFuture<?> publishState() {
        return CompletableFuture.completedFuture(storage.state())
                .thenComposeAsync(StateLog::commitResync, replication.context.blocking())
                .thenRunAsync(
                        () -> {
                            try {
                                replication.snapshots.markCurrent();
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        },
                        replication.context.blocking());
    }

    @Override
    public long nextIncarnation() throws IOException {
        return replicaFiles.nextIncarnation();
    }
}
