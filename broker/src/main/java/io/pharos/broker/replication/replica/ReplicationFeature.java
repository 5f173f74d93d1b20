package io.pharos.broker.replication.replica;

import static io.pharos.broker.core.request.RequestDescriptor.query;
import static io.pharos.broker.core.request.RequestDescriptor.replica;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.replication.mirror.MirrorFeature;
import io.pharos.broker.replication.stream.ApacheMaster;
import io.pharos.broker.replication.stream.CheckedPeers;
import io.pharos.broker.replication.stream.KnownSlaves;
import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.MasterHandlers;
import io.pharos.broker.replication.stream.OffsetForwarder;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.broker.replication.stream.ReplicaLevels;
import io.pharos.broker.replication.stream.ReplicationStatus;
import io.pharos.broker.replication.stream.SlaveAdmission;
import io.pharos.broker.replication.stream.SlaveProofs;
import io.pharos.broker.replication.stream.SlaveReads;
import io.pharos.broker.replication.stream.SnapshotExport;
import io.pharos.broker.replication.stream.SnapshotImport;
import io.pharos.broker.state.access.NewReplica;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.Epoch;
import io.pharos.protocol.internal.replication.FetchLog;
import io.pharos.protocol.internal.replication.FetchRecord;
import io.pharos.protocol.internal.replication.FetchSnapshot;
import io.pharos.protocol.internal.replication.GetBrokerEpochs;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.internal.replication.ReplicaProof;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.AccessSetup;
import io.pharos.server.RemotingSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.peer.Peers;
import io.pharos.server.peer.RemotingPeers;
import io.pharos.store.MessageStore;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Replication and failover: threads, connections, handlers and metrics around the broker's {@link RoleMode}. */
public final class ReplicationFeature implements Feature {
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration FORWARD_PERIOD = Duration.ofMillis(500);
    private static final Duration CLEANUP_PERIOD = Duration.ofSeconds(5);

    final StorageFeature storage;
    final ApacheMaster.Tables tables;
    final Offsets offsets;
    final NameServers nameServers;
    final Supplier<BrokerConfig> config;
    final EventLoop loop;

    /** Calls the master for offsets and tables. */
    final EventLoop polling;

    final ReplicaContext context;
    final LogSender sender;
    final SlaveAdmission admission;
    final SnapshotImport snapshots;
    final ReplicaLevels levels;
    final MirrorFeature mirror;
    final MasterHandlers handlers;

    private final Threads threads;
    private final BooleanSupplier hasClients;
    private final Scheduler timer;
    private final Clock clock;
    private final AccessSetup access;
    private final List<RemotingClient> clients = new CopyOnWriteArrayList<>();
    private final SlaveProofs proofs;
    final RoleMode mode;

    private long forwardAfter = -1;

    /**
     * The threads of replication, which the feature closes when it stops.
     *
     * @param loop runs the log stream and the controller's protocol
     * @param roles changes the broker's role
     * @param polling calls the master for offsets and tables
     * @param io reads and writes the disk
     */
    public record Threads(EventLoop loop, EventLoop roles, EventLoop polling, WorkerPool io) {
        /** Stops the threads after their queued tasks. Idempotent. */
        public void close() {
            loop.close();
            roles.close();
            polling.close();
            io.close();
        }
    }

    private volatile Supplier<@Nullable String> otherProblem = () -> null;

    /** The tables are those that a slave copies from an Apache RocketMQ master. */
    public ReplicationFeature(
            FeatureContext common,
            StorageFeature storage,
            ApacheMaster.Tables tables,
            Offsets offsets,
            NameServers nameServers,
            MirrorFeature mirror,
            BooleanSupplier hasClients,
            AccessSetup access,
            Threads threads)
            throws IOException {
        config = common.config();
        timer = common.timer();
        clock = common.clock();
        this.hasClients = hasClients;
        this.storage = storage;
        this.tables = tables;
        this.offsets = offsets;
        this.nameServers = nameServers;
        this.mirror = mirror;
        this.access = access;
        this.threads = threads;
        loop = threads.loop;
        polling = threads.polling;

        BrokerConfig start = config.get();
        ReplicaLog log = storage.store().log();
        Path directory = start.place(BrokerKeys.STORE_PATH_ROOT_DIR).resolve("replication");
        try {
            Peers peers = new CheckedPeers(newPeers("replica"));
            context = new ReplicaContext(log, loop, threads.roles, peers, clock, new SecureRandom());
            sender = new LogSender(context, Duration.ofMillis(start.get(ReplicationKeys.HA_TIMEOUT)));
            proofs = new SlaveProofs(context, this::masterAddress);
            admission = new SlaveAdmission(start, access.rules(), proofs, this::slaveRefused);
            snapshots = new SnapshotImport(log, storage.state(), context.peers(), directory.resolve("import"));
            SnapshotExport export = new SnapshotExport(log, storage.state(), directory.resolve("export"));
            boolean controlled = start.get(ReplicationKeys.CONTROLLER_MODE);
            KnownSlaves known = new KnownSlaves(directory.resolve("slaves"));
            levels = new ReplicaLevels(storage.state().level(), controlled ? slave -> {} : known::remember);
            handlers = new MasterHandlers(start.identity().name(), threads.io, sender, export, admission, levels);
            mode = controlled ? new ControlledRole(this, directory) : new FixedRole(this, known, directory);
        } catch (IOException | RuntimeException failure) {
            endThreads();
            throw failure;
        }
    }

    private void slaveRefused(String host) {
        mode.slaveRefused(host);
    }

    /** Peers with connections of their own. */
    Peers newPeers(String name) throws IOException {
        RemotingClientConfig base = RemotingSetup.ofClient(config.get());
        RemotingClient client = new RemotingClient(
                name,
                new RemotingClientConfig(
                        Duration.ofSeconds(1),
                        1,
                        base.frameLimit(),
                        base.maxOutstandingCalls(),
                        base.maxQueuedBytes(),
                        SerializeType.ROCKETMQ,
                        base.tls()),
                clock,
                timer);
        clients.add(client);
        return new RemotingPeers(client, access.peerCredential());
    }

    @Override
    public void contribute(Contributions broker) {
        enterRequests(broker);
        broker.wayBack(WayBack.resumes("Automatic failover", "Apache RocketMQ cannot use Pharos's controllers.")
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> mode instanceof FixedRole
                                ? List.of()
                                : List.of("the pending messages of an elected master; stop its slaves and restart it"
                                        + " without enableControllerMode, or use 'pharos drain --handover'")));
        mode.contribute(broker);
        // After the role's stage, so that only sends that this broker serves itself are refused.
        mirror.contribute(broker);
        broker.extend(
                NewReplica.class,
                () -> !storage.role().isMaster() && storage.store().logEnd() == 0);
        broker.runtimeInfo(this::runtimeInfo);
        broker.onConnectionClosed(connection -> handlers.connectionClosed(connection.id()));
        broker.metrics(metrics -> showMetrics(metrics.server()));
        broker.onRecover(mode::prepare);
        broker.onStart(this::start);
        broker.onStop(StopStage.LEAVE, report -> mode.handOver());
        broker.onStop(StopStage.RELEASE, report -> mode.finish(hasClients));
        broker.onStop(StopStage.QUIESCE, report -> stop());
        broker.onStop(StopStage.CLOSE, report -> mode.closed());
    }

    private void enterRequests(Contributions broker) {
        RequestTable.Builder table = broker.requests(
                query(GetBrokerEpochs.SPEC),
                replica(OpenReplication.SPEC, Action.GET),
                replica(FetchLog.SPEC, Action.GET).withoutRateLimit(),
                replica(FetchSnapshot.SPEC, Action.GET),
                replica(FetchRecord.SPEC, Action.GET),
                replica(ReplicaProof.SPEC, Action.GET).withoutRateLimit(),
                replica(RelayRequest.SPEC, Action.UPDATE).withoutRateLimit());
        handlers.enter(table, mode::members);
        proofs.enter(table);
        table.on(broker.pool(Pool.ADMIN), GetBrokerEpochs.SPEC, Handler.answering((request, exchange) -> epochs()));
        MessageStore store = storage.store();
        SlaveReads reads = new SlaveReads(
                store,
                tables.groups(),
                tables.offsets(),
                storage.state(),
                offsets.positions(),
                () -> config.get().get(ReplicationKeys.SLAVE_READ_ENABLE),
                mode::status,
                timer);
        table.intercept(PullMessage.SPEC.code(), reads)
                .intercept(PullMessage.LITE.code(), reads)
                .intercept(
                        GetBrokerHaStatus.SPEC.code(),
                        (request, exchange, handler) -> CompletableFuture.completedFuture(
                                Reply.ok(status().haStatus(store.logEnd(), clock.wallMillis()))));
    }

    private Reply epochs() {
        List<Epoch> epochs = mode.epochs();
        if (epochs == null) {
            return Reply.failed(ResponseCode.SYSTEM_ERROR, GetBrokerEpochs.NEEDS_CONTROLLER_MODE);
        }
        ReplicationStatus status = status();
        var identity = config.get().identity();
        return Reply.ok(GetBrokerEpochs.answer(
                identity.cluster(),
                identity.name(),
                status.master() ? 0 : status.id(),
                epochs,
                storage.store().logEnd()));
    }

    private Map<String, String> runtimeInfo() {
        Map<String, String> all = new HashMap<>(mode.details());
        ReplicationStatus status = status();
        all.put(RuntimeKeys.ROLE, status.master() ? "master" : "slave");
        all.put(RuntimeKeys.REPLICA_ID, Long.toString(status.id()));
        all.put(Build.VERSION_KEY, Build.CURRENT.version());
        all.put(Build.LEVEL_KEY, Integer.toString(Build.CURRENT.featureLevel()));
        all.put(Build.GROUP_LEVEL_KEY, Integer.toString(storage.state().level().inUse()));
        String problem = storage.state().problem() == null
                ? status.problem()
                : storage.state().problem();
        if (problem != null) {
            all.put(RuntimeKeys.REPLICATION_PROBLEM, problem);
        }
        ReplicaLog log = storage.store().log();
        // A range that a master's recovery has set aside is gone for its whole group, and no replica will repair it.
        long corrupt = log.firstCorrupt() >= 0 && !status.master() ? log.firstCorrupt() : log.corruptRecord();
        if (corrupt >= 0) {
            all.put(RuntimeKeys.LOG_CORRUPT_AT, Long.toString(corrupt));
        }
        storage.store()
                .refusal()
                .ifPresent(refusal -> all.put(RuntimeKeys.STORE_PROBLEM, String.valueOf(refusal.getMessage())));
        all.put(RuntimeKeys.CORRUPT_MESSAGES, Long.toString(storage.store().damagedMessages()));
        all.put(RuntimeKeys.LOG_LACKS_UNEXPIRED, Boolean.toString(log.lacksUnexpired()));
        return all;
    }

    /** The master's address, if this broker is a slave that knows it. */
    public @Nullable String masterAddress() {
        ReplicationStatus status = status();
        return status.master() ? null : status.masterAddress();
    }

    /** Calls the group's other replicas. */
    public Peers peers() {
        return context.peers();
    }

    /** Starts replication and the registration. The port must be open. */
    private void start() {
        loop.every(CLEANUP_PERIOD, handlers::discardSnapshots);
        OffsetForwarder forwarder = new OffsetForwarder(offsets.replicated(), context.peers());
        polling.every(FORWARD_PERIOD, () -> forward(forwarder));
        polling.every(FORWARD_PERIOD, snapshots::clearDeletedQueues);
        mode.start();
    }

    /** Only once the slave has applied what the master had when they connected. */
    private void forward(OffsetForwarder forwarder) {
        ReplicationStatus status = status();
        if (status.master() || status.masterEnd() < 0 || status.masterAddress() == null) {
            forwardAfter = -1;
            return;
        }
        forwardAfter = forwardAfter < 0 ? status.masterEnd() : forwardAfter;
        if (storage.state().appliedOffset() >= forwardAfter) {
            forwarder.forwardTo(status.masterAddress());
        }
    }

    private void showMetrics(ServerMetrics metrics) {
        MessageStore store = storage.store();
        metrics.gauge("pharos_replica_master", "1 on a master, 0 on a slave.", () -> status().master() ? 1 : 0);
        metrics.gauge(
                "pharos_replica_healthy",
                "1 while the broker does its job in its group.",
                () -> status().problem() == null ? 1 : 0);
        metrics.gauge("pharos_replica_epoch", "The master epoch; 0 with fixed roles.", () -> status().epoch());
        metrics.gauge(
                "pharos_replica_in_sync_slaves", "Connected slaves that are in sync.", () -> status().inSyncSlaves());
        metrics.gauge(
                "pharos_replica_lag_bytes",
                "Bytes that this slave, or this master's slowest connected slave, lacks; -1 if unknown.",
                () -> status().lag(store.logEnd()));
    }

    public ReplicationStatus status() {
        return mode.status();
    }

    /** Adds a reason, or null, why this replica cannot be elected. Call it before the start. */
    public void unfitWhile(Supplier<@Nullable String> problem) {
        otherProblem = problem;
    }

    boolean isUnfit() {
        return otherProblem.get() != null;
    }

    /** Blocks until a condition holds; false after the timeout. */
    boolean await(Duration timeout, BooleanSupplier condition) {
        long began = context.nowNanos();
        while (!condition.getAsBoolean()) {
            if (context.nowNanos() - began > timeout.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return true;
    }

    /** Nothing touches the log afterwards. */
    private void stop() {
        mode.stop();
        endThreads();
    }

    private void endThreads() {
        // First, so that no thread waits for a response.
        clients.forEach(RemotingClient::close);
        mirror.close();
        threads.close();
    }
}
