package io.pharos.broker.replication.replica;

import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.replication.failover.ReplicaFiles;
import io.pharos.broker.replication.stream.ApacheMaster;
import io.pharos.broker.replication.stream.ClassicMaster;
import io.pharos.broker.replication.stream.EpochHistory;
import io.pharos.broker.replication.stream.FixedAcks;
import io.pharos.broker.replication.stream.FixedSlave;
import io.pharos.broker.replication.stream.GroupDirectory;
import io.pharos.broker.replication.stream.KnownSlaves;
import io.pharos.broker.replication.stream.PromotionRecord;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.remoting.ha.internal.HaListener;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A master or slave by {@code brokerRole}. Only a migration changes the role, from slave to master. */
final class FixedRole implements RoleMode {
    private static final Logger LOG = LoggerFactory.getLogger(FixedRole.class);
    private static final Duration TABLE_POLL = Duration.ofSeconds(2);
    private static final Duration REPAIR_PERIOD = Duration.ofSeconds(1);
    private static final Duration CATCH_UP = Duration.ofSeconds(3);
    private static final long STATUS_NANOS = Duration.ofMillis(40).toNanos();

    /** Apache RocketMQ's slaves connect again every 5 s. */
    private static final Duration REFUSAL_MEMORY = Duration.ofSeconds(12);

    /** Name servers prefer it to the 0 of a replaced Apache RocketMQ master, which has id 0 again after a restart. */
    private static final long MIGRATED_EPOCH = 1;

    private static final ReplicationStatus UNFINISHED_MIGRATION = new ReplicationStatus(
            true, 0, 0, null, -1, List.of(), "a migration is unfinished; run 'pharos migrate' again");

    private final ReplicationFeature replication;
    private final BrokerConfig config;
    private final StorageFeature storage;
    private final GroupDirectory directory;
    private final Path replicaFiles;
    private volatile FixedAcks acks;
    private volatile @Nullable FixedSlave slave;
    private volatile @Nullable PromotionRecord promotion;
    private volatile ReplicationStatus masterStatus;
    private long statusNanos;
    private long refusals;
    private boolean refusing;
    private volatile @Nullable HaListener listener;

    FixedRole(ReplicationFeature replication, KnownSlaves known, Path replicaFiles) {
        this.replicaFiles = replicaFiles;
        this.replication = replication;
        config = replication.config.get();
        storage = replication.storage;
        ReplicaContext context = replication.context;
        directory = new GroupDirectory(context.peers(), replication.config, context.clock());
        acks = new FixedAcks(config, context.log(), replication.sender);
        storage.state().level().peers(known::all);
        masterStatus = acks.status();
        statusNanos = context.nowNanos();

        slave = storage.store().fenced().isEmpty()
                ? null
                : new FixedSlave(
                        context,
                        config,
                        directory,
                        replication.snapshots,
                        replication.tables,
                        replication.nameServers::changed);
    }

    @Override
    public void prepare() throws IOException {
        if (slave == null) {
            if (promotion != null) {
                refuseIfReplaced();
            }
            leaveControllerMode();
            lead();
        } else {
            replication.snapshots.resume();
        }
    }

    /**
     * Name servers prefer a migrated master. It would hide what another master has stored since: Apache RocketMQ after
     * the way back, or a slave that was promoted by hand.
     */
    private void refuseIfReplaced() throws IOException {
        String master = otherMaster();
        if (master != null) {
            throw new IOException("this broker became the master of "
                    + config.identity().name()
                    + " by a migration, but the broker at " + master + " serves the group now. To"
                    + " follow it, start this broker with an empty directory. If it lacks this broker's messages, stop"
                    + " it first");
        }
    }

    /**
     * A fixed master's records belong to no epoch. If its store kept its epochs, a return to the controller would truncate those
     * records as unacknowledged, or take them for the elected master's.
     */
    private void leaveControllerMode() throws IOException {
        EpochHistory epochs = ReplicaFiles.epochsIn(replicaFiles, FileOps.system());
        if (epochs.all().isEmpty()) {
            return;
        }
        String master = otherMaster();
        if (master != null) {
            throw new IOException("this store belongs to a replica in controller mode, and the broker at " + master
                    + " is the master of " + config.identity().name()
                    + "; set enableControllerMode=true and controllerAddr, or stop that broker first");
        }
        LOG.warn("store leaves controller mode, and cannot follow its former replicas again");
        epochs.forget();
    }

    /** The address of another broker that serves the group as its master; null for none. */
    private @Nullable String otherMaster() {
        String master = directory.master();
        return master != null
                        && !master.equals(config.address())
                        && ApacheMaster.isInService(master, replication.context.peers())
                ? master
                : null;
    }

    private void lead() throws IOException {
        replication.snapshots.abandon();
        storage.state().lead();
        replication.snapshots.markCurrent();
        replication.loop.every(REPAIR_PERIOD, () -> replication.sender.repair().discardIfRequested());
        var unused = replication.loop.submit(this::startSender).join();
        storage.store().log().fence(null);
        storage.becomeMaster();
    }

    private boolean startSender() {
        acks = new FixedAcks(replication.config.get(), replication.context.log(), replication.sender);
        replication.sender.start(0, List.of(), this::slavesChanged);
        slavesChanged();
        return true;
    }

    /** The Apache RocketMQ master that this broker is following now; otherwise null. */
    @Nullable
    ApacheMaster apacheMaster() {
        FixedSlave current = slave;
        return current == null ? null : current.apacheMaster();
    }

    /** Sets the record by which this broker is the master. */
    void replacedApacheMaster(PromotionRecord recorded) {
        promotion = recorded;
    }

    /**
     * Turns the slave into a master, which stays registered as a slave. It must have its master's whole log. Blocks.
     */
    void promote(PromotionRecord recorded) throws IOException {
        FixedSlave current = slave;
        if (current != null && !current.stop()) {
            throw new IOException("replication did not stop; check the disk, and restart this broker");
        }
        replacedApacheMaster(recorded);
        replication.offsets.replicated().setLogComplete(true);
        lead();
        slave = null;
    }

    void registerAsMaster() {
        replication.nameServers.announce(0, promotion == null ? 0 : MIGRATED_EPOCH, listen(), response -> {});
    }

    @Override
    public void slaveRefused(String host) {
        if (slave == null) {
            replication.context.execute(() -> refused(host));
        }
    }

    @Override
    public void contribute(Contributions broker) {
        broker.requests().onEventLoop(RelayRequest.SPEC, (request, exchange) -> {
            throw new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, "this broker is not in controller mode");
        });
    }

    private void refused(String host) {
        long number = ++refusals;
        if (!refusing) {
            LOG.warn("replication refused; if the caller is a slave, add it to haAllow host=[{}]", host);
        }
        setRefusing(host);
        replication.context.later(REFUSAL_MEMORY, () -> {
            if (number == refusals) {
                setRefusing(null);
            }
        });
    }

    private void setRefusing(@Nullable String host) {
        refusing = host != null;
        acks.refusing(host);
        slavesChanged();
    }

    private void slavesChanged() {
        acks.update();
        long now = replication.context.nowNanos();
        // With sessions, the sender's tick calls again soon.
        if (now - statusNanos > STATUS_NANOS || !replication.sender.hasSessions()) {
            statusNanos = now;
            masterStatus = acks.status();
        }
    }

    @Override
    public void start() {
        FixedSlave current = slave;
        PromotionRecord recorded = promotion;
        if (current != null) {
            replication.nameServers.announce(config.get(ReplicationKeys.BROKER_ID), 0, null, current::registered);
            replication.polling.every(TABLE_POLL, current::pollTables);
            current.start();
        } else if (recorded != null && recorded.isUnfinished()) {
            replication.nameServers.announce(recorded.slaveId(), 0, null, response -> {});
        } else {
            registerAsMaster();
        }
    }

    /** Opens the HA port and returns its address. Pharos slaves do not need it, so a taken port is no failure. */
    private @Nullable String listen() {
        int configured = config.whole(ReplicationKeys.HA_LISTEN_PORT);
        int port = configured > 0 ? configured : config.whole(ServerKeys.LISTEN_PORT) + 1;
        try {
            listener = new HaListener(haBindAddress(), port);
        } catch (IOException | IllegalArgumentException taken) {
            LOG.warn("Apache RocketMQ slaves cannot connect reason=[{}]", taken.getMessage());
            return null;
        }
        ReplicaContext context = replication.context;
        ClassicMaster master = new ClassicMaster(
                replication.loop, context.log(), replication.sender, replication.admission, directory, context.clock());
        listener.start(Duration.ofMillis(config.get(ReplicationKeys.HA_TIMEOUT)), master::serve);
        String host = config.get(ReplicationKeys.BROKER_IP2);
        return (host.isBlank() ? config.get(BrokerKeys.BROKER_IP1) : host) + ":" + port;
    }

    /** A broker that is bound to the clients' network still serves its slaves on that of {@code brokerIP2}. */
    private String haBindAddress() {
        String bind = config.get(ServerKeys.BIND_ADDRESS);
        String second = config.get(ReplicationKeys.BROKER_IP2);
        if (second.isBlank() || second.equals(config.get(BrokerKeys.BROKER_IP1))) {
            return bind;
        }
        try {
            boolean local = NetworkInterface.getByInetAddress(InetAddress.getByName(second)) != null;
            return local && !InetAddress.getByName(bind).isAnyLocalAddress() ? second : bind;
        } catch (IOException onlyKnownToSlaves) {
            return bind;
        }
    }

    @Override
    public List<String> members(long id) {
        return directory.slaves();
    }

    @Override
    public ReplicationStatus status() {
        FixedSlave current = slave;
        PromotionRecord recorded = promotion;
        if (current != null) {
            return current.status();
        }
        return recorded != null && recorded.isUnfinished() ? UNFINISHED_MIGRATION : masterStatus;
    }

    /** A master that stops leaves its slaves with its whole log. */
    @Override
    public void finish(BooleanSupplier hasClients) {
        if (masterStatus.inSyncSlaves() == 0) {
            return;
        }
        replication.offsets.note();
        storage.store().log().fence("the broker is stopping; send to another broker");
        long end = storage.store().logEnd();
        if (!replication.await(CATCH_UP, () -> masterStatus.lag(end) == 0)) {
            LOG.warn("stopping before all slaves have the whole log lagBytes=[{}]", masterStatus.lag(end));
        }
    }

    @Override
    public void stop() {
        FixedSlave current = slave;
        if (current != null) {
            var unused = current.stop();
        }
        if (listener != null) {
            listener.close();
        }
        replication.context.execute(() -> {
            replication.sender.stop();
            // The last records must not wait for a slave, or the last snapshots would lack them.
            acks.update();
        });
    }
}
