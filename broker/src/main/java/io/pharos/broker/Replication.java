package io.pharos.broker;

import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.internal.ReplicationKeys;
import io.pharos.broker.replication.internal.LogSender;
import io.pharos.broker.replication.internal.MasterHandlers;
import io.pharos.broker.replication.internal.OffsetForwarder;
import io.pharos.broker.replication.internal.ReplicaContext;
import io.pharos.broker.replication.internal.ReplicationStatus;
import io.pharos.broker.replication.internal.SlaveAdmission;
import io.pharos.broker.replication.internal.SlaveReads;
import io.pharos.broker.replication.internal.SnapshotExport;
import io.pharos.broker.replication.internal.SnapshotImport;
import io.pharos.protocol.broker.GetBrokerHaStatus;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.internal.replication.GetAllDelayOffset;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Dispatcher;
import io.pharos.remoting.Handler;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.AccessSetup;
import io.pharos.server.RemotingSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.internal.Peers;
import io.pharos.server.internal.RemotingPeers;
import io.pharos.store.MessageStore;
import io.pharos.store.internal.replica.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Puts replication together: threads, connections, handlers and metrics, around the broker's {@link RoleMode}. */
final class Replication {
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration FORWARD_PERIOD = Duration.ofMillis(500);
    private static final Duration CLEANUP_PERIOD = Duration.ofSeconds(5);
    private static final int IO_THREADS = 4;
    private static final int IO_QUEUE = 64;

    final BrokerFiles files;
    final NameServers nameServers;
    final Supplier<BrokerConfig> config;
    final EventLoop loop = new EventLoop("replication");

    /** Calls the master for offsets and tables. */
    final EventLoop polling = new EventLoop("replication-poll");

    final ReplicaContext context;
    final LogSender sender;
    final SlaveAdmission admission;
    final SnapshotImport snapshots;

    private final EventLoop roles = new EventLoop("replication-role");
    private final WorkerPool io = new WorkerPool("replication-io", IO_THREADS, IO_QUEUE);
    private final BrokerThreads threads;
    private final AccessSetup access;
    private final List<RemotingClient> clients = new CopyOnWriteArrayList<>();
    private final MasterHandlers handlers;
    private final RoleMode mode;
    private volatile @Nullable Dispatcher dispatcher;
    private long forwardAfter = -1;

    Replication(
            Supplier<BrokerConfig> config,
            BrokerFiles files,
            NameServers nameServers,
            AccessSetup access,
            BrokerThreads threads)
            throws IOException {
        this.config = config;
        this.files = files;
        this.nameServers = nameServers;
        this.access = access;
        this.threads = threads;
        BrokerConfig start = config.get();
        ReplicaLog log = files.store().log();
        Path directory = start.place(BrokerKeys.STORE_PATH_ROOT_DIR).resolve("replication");
        try {
            context = new ReplicaContext(log, loop, roles, newPeers("replica"), threads.clock(), new SecureRandom());
            sender = new LogSender(context, Duration.ofMillis(start.get(ReplicationKeys.HA_TIMEOUT)));
            admission = new SlaveAdmission(start, access.rules());
            snapshots = new SnapshotImport(log, files.state(), context.peers(), directory.resolve("import"));
            SnapshotExport export = new SnapshotExport(log, files.state(), directory.resolve("export"));
            handlers = new MasterHandlers(start.identity().name(), loop, io, sender, export, admission);
            mode = start.get(ReplicationKeys.CONTROLLER_MODE)
                    ? new ControlledRole(this, directory)
                    : new FixedRole(this);
        } catch (IOException | RuntimeException failure) {
            endThreads();
            throw failure;
        }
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
                threads.clock(),
                threads.timer());
        clients.add(client);
        return new RemotingPeers(client, access.peerCredential());
    }

    /** Adds handlers and interceptors, after all other handlers and before the gates. */
    void enter(RequestTable.Builder table) {
        MessageStore store = files.store();
        handlers.enter(table, mode::members);
        SlaveReads reads = new SlaveReads(
                store,
                files.groups(),
                () -> config.get().get(ReplicationKeys.SLAVE_READ_ENABLE),
                mode::status,
                threads.timer());
        table.intercept(PullMessage.SPEC.code(), reads)
                .intercept(PullMessage.LITE.code(), reads)
                .intercept(
                        GetBrokerHaStatus.SPEC.code(),
                        (request, exchange, handler) -> CompletableFuture.completedFuture(Reply.ok(status().haStatus(
                                        store.logEnd(), threads.clock().wallMillis()))))
                .intercept(
                        GetBrokerRuntimeInfo.SPEC.code(),
                        (request, exchange, handler) -> handler.get().thenApply(this::withRole))
                .onEventLoop(
                        GetAllDelayOffset.SPEC,
                        Handler.answering((request, exchange) ->
                                Reply.ok(files.delayed().progress().encode())));
        mode.enter(table, () -> Objects.requireNonNull(dispatcher, "dispatcher"));
    }

    private Reply withRole(Reply runtimeInfo) {
        SortedMap<String, String> all =
                new TreeMap<>(KvTable.decode(runtimeInfo.body()).table());
        ReplicationStatus status = status();
        all.put("pharosRole", status.master() ? "master" : "slave");
        all.put("pharosReplicaId", Long.toString(status.id()));
        if (status.problem() != null) {
            all.put("pharosReplicationProblem", status.problem());
        }
        ReplicaLog log = files.store().log();
        long corrupt = log.firstCorrupt() >= 0 ? log.firstCorrupt() : log.corruptRecord();
        if (corrupt >= 0) {
            all.put("pharosLogCorruptAt", Long.toString(corrupt));
        }
        all.put("pharosLogLacksUnexpired", Boolean.toString(log.lacksUnexpired()));
        all.putAll(mode.details());
        return Reply.ok(new KvTable(all).encode());
    }

    /** Takes the role that needs no network. The state must be recovered. */
    void prepare(RequestTable table, LogLimiter noise) throws IOException {
        dispatcher = new Dispatcher(table, noise);
        mode.prepare();
    }

    /** Starts replication and the registration. The port must be open. */
    void start() {
        showMetrics();
        loop.every(CLEANUP_PERIOD, handlers::discardSnapshots);
        OffsetForwarder forwarder = new OffsetForwarder(files.offsets().replicated(), context.peers());
        polling.every(FORWARD_PERIOD, () -> forward(forwarder));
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
        if (files.state().appliedOffset() >= forwardAfter) {
            forwarder.forwardTo(status.masterAddress());
        }
    }

    private void showMetrics() {
        ServerMetrics metrics = threads.metrics();
        MessageStore store = files.store();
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

    ServerMetrics metrics() {
        return threads.metrics();
    }

    ReplicationStatus status() {
        return mode.status();
    }

    void connectionClosed(Connection connection) {
        if (sender.hasSessions()) {
            context.execute(() -> sender.connectionClosed(connection.id()));
        }
    }

    RoleMode mode() {
        return mode;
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
    void stop() {
        mode.stop();
        endThreads();
    }

    private void endThreads() {
        // First, so that no thread waits for a response.
        clients.forEach(RemotingClient::close);
        loop.close();
        roles.close();
        polling.close();
        io.close();
    }
}
