package io.pharos.nameserver;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.base.Scheduler;
import io.pharos.controller.Controller;
import io.pharos.nameserver.config.LiveSettings;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.config.NameServerKeys;
import io.pharos.nameserver.fence.FenceStore;
import io.pharos.nameserver.fence.Fencing;
import io.pharos.nameserver.handler.HandlerParts;
import io.pharos.nameserver.handler.NameServerRequestTable;
import io.pharos.nameserver.handler.NameServerRequestTable.Subjects;
import io.pharos.nameserver.handler.SelfReport;
import io.pharos.nameserver.kv.KvStore;
import io.pharos.nameserver.kv.PublishedSlots;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.network.NetworkSettings;
import io.pharos.nameserver.peer.PeerNameServers;
import io.pharos.nameserver.roster.BrokerBuilds;
import io.pharos.nameserver.route.MinBrokerIdChange;
import io.pharos.nameserver.route.RouteEffects;
import io.pharos.nameserver.route.RouteMemory;
import io.pharos.nameserver.route.RouteSettings;
import io.pharos.nameserver.route.Routes;
import io.pharos.nameserver.route.WarmCopy;
import io.pharos.nameserver.watch.RouteWatch;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.namesrv.NotifyMinBrokerIdChange;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerLanes;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.CertificateExpiry;
import io.pharos.server.HttpSetup;
import io.pharos.server.OpenConnections;
import io.pharos.server.Pulse;
import io.pharos.server.RemotingSetup;
import io.pharos.server.Vitals;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.http.HttpEndpoint;
import io.pharos.server.peer.OperatorCheck;
import io.pharos.server.peer.RemotingPeers;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running name server. Several can run in one process, each with its own data directory. Thread-safe. */
public final class NameServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NameServer.class);
    private static final Duration SCAN_PERIOD = Duration.ofMillis(500);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;
    private static final Duration PULSE_TIMEOUT = Duration.ofSeconds(2);
    private static final int ROUTE_GENERATIONS = 3;

    private final NameServerConfig config;
    private final DataDirectory directory;
    private final LogLimiter notNotified;
    private final NameServerMetrics metrics;
    private final Vitals vitals;
    private final @Nullable HttpEndpoint http;
    private final EventLoop writer;
    private final EventLoop timer;
    private final EventLoop snapshotLoop;
    private final EventLoop fenceLoop;
    private final WorkerLanes decoding;
    private final WorkerPool admin;
    private final WorkerPool watching;
    private final KvStore kv;
    private final OrderTopicFilter orderTopics = new OrderTopicFilter();
    private final PeerNameServers peers;
    private final RosterSetup roster;
    private final Routes routes;
    private final RouteWatch watch;
    private final WarmCopy snapshot;
    private final OpenConnections connections;
    private final Probes probes;
    private final RemotingClient client;
    private final RemotingServer server;
    private final Scheduler.Cancellation scanning;
    private volatile @Nullable Controller controller;
    private volatile @Nullable CertificateExpiry certificate;
    private final AtomicBoolean closing = new AtomicBoolean();

    private NameServer(NameServerConfig config, DataDirectory directory, Threads threads, Clock clock)
            throws IOException {
        this.config = config;
        this.directory = directory;
        metrics = threads.metrics;
        vitals = threads.vitals;
        http = threads.http;
        writer = threads.writer;
        timer = threads.timer;
        snapshotLoop = threads.snapshotLoop;
        fenceLoop = threads.fenceLoop;
        client = threads.client;
        notNotified = new LogLimiter(clock, "brokers that were not notified", LOG_PERIOD, LOG_LINES);
        LogLimiter logLimiter = new LogLimiter(clock, "changes that were not applied", LOG_PERIOD, LOG_LINES);
        ConfigStore<LiveSettings> settings = config.inForce(FileOps.system(), logLimiter);
        kv = KvStore.open(config.kvFile(), FileOps.system());
        metrics.damaged("kv", kv.damage().size());
        metrics.damaged("config", settings.damage().size());
        int queue = config.whole(NameServerKeys.DEFAULT_QUEUE);
        decoding = new WorkerLanes("registration", decoders(config), queue);
        admin = new WorkerPool("admin", 1, queue);
        watching = new WorkerPool("watch", 1, queue);
        routes = newRoutes(settings.live(), clock);
        follow(settings);

        FenceStore fences = FenceSetup.open(directory.path(), newRunId(), routes, metrics, clock, fenceLoop);
        NameServerAccess access = NameServerAccess.of(config, metrics, clock, fenceLoop);
        OperatorCheck operators = access.operatorCheck(config, client, routes);
        peers = PeerSetup.of(config, client, access.peerCredential(), fences, routes, clock, fenceLoop);
        roster = RosterSetup.open(directory.path(), fences, routes, metrics, clock, fenceLoop);
        peers.share(roster.store());
        AddressAliases aliases = new AddressAliases(networks(), kv);
        watch = WatchSetup.start(config, routes, aliases, clock, timer);
        connections = new OpenConnections(routes::connectionClosed, routes::connectionLost);
        probes = new Probes(connections, Duration.ofMillis(config.get(ServerKeys.LOSS_MILLIS)));
        snapshot = newSnapshot(clock);
        boolean snapshotsEnabled = restore();
        RequestTable table = NameServerRequestTable.of(
                new Subjects(
                        routes,
                        kv,
                        settings,
                        watch,
                        new Fencing(fences, routes, logLimiter),
                        peers,
                        new ServerExplanationSources(fences, connections, access.rules()),
                        access.owners()),
                new NameServerRequestTable.Pools(decoding::of, admin, watching),
                metrics,
                access.rules()::gate,
                logLimiter,
                internals(access, operators, aliases, clock));
        server = startServer(table, clock);
        controller = startController(operators, clock);
        scanning = timer.every(SCAN_PERIOD, () -> routes.scan(SCAN_PERIOD));
        startTasks(settings, snapshotsEnabled, clock);
    }

    private NetworkSettings networks() {
        return NetworkSettings.parse(
                config.get(NameServerKeys.NETWORK_LISTENERS),
                config.get(NameServerKeys.NETWORK_ALIASES),
                config.whole(ServerKeys.LISTEN_PORT));
    }

    private RemotingServer startServer(RequestTable table, Clock clock) throws IOException {
        return RemotingServer.builder(RemotingSetup.of(config), table, clock, timer)
                .name("nameserver")
                .furtherPorts(
                        "port in networkListeners", networks().networksByPort().keySet())
                .listener(connections)
                .listener(watch)
                .observer(metrics)
                .start();
    }

    /** Applies changes of the settings and of the KV entries to the routes. */
    private void follow(ConfigStore<LiveSettings> settings) {
        settings.onChange(this::configure);
        kv.onChange(namespace -> {
            if (namespace.equals(KvStore.ORDER_TOPICS) || namespace.equals(PublishedSlots.NAMESPACE)) {
                configure(settings.live());
            } else if (namespace.equals(PutKvConfig.REMOVED_NAMESPACE)) {
                routes.setRemoved(!kv.namespace(namespace).orElse(Map.of()).isEmpty());
            }
        });
    }

    private List<String> failingJobs() {
        return Stream.concat(
                        Stream.of(writer, timer, snapshotLoop, fenceLoop).flatMap(loop -> loop.failingJobs().stream()),
                        snapshot.lastFailure().map(reason -> "route snapshot: " + reason).stream())
                .toList();
    }

    private Map<String, String> certificateFields() {
        CertificateExpiry current = certificate;
        return current == null ? Map.of() : current.fields();
    }

    private boolean lacksQuorum() {
        Controller current = controller;
        return current != null && !current.knowsLeader();
    }

    private @Nullable Controller startController(OperatorCheck operators, Clock clock) throws IOException {
        try {
            return config.get(NameServerKeys.CONTROLLER)
                    ? new Controller(config, directory.path().resolve("controller"), metrics, operators, clock)
                    : null;
        } catch (IOException | RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    /** Starts the periodic tasks, the metrics and the health checks after all components exist. */
    private void startTasks(ConfigStore<LiveSettings> settings, boolean snapshotsEnabled, Clock clock) {
        metrics.gauge(
                "pharos_failing_jobs",
                "Background jobs whose last run has failed.",
                () -> failingJobs().size());
        CertificateExpiry expiry = new CertificateExpiry(server.portGuard());
        expiry.show(metrics);
        certificate = expiry;
        registerStateMetrics(snapshotsEnabled, clock);
        PeerSetup.start(settings, peers, fenceLoop);

        if (snapshotsEnabled) {
            snapshotLoop.every(Duration.ofMillis(config.get(NameServerKeys.ROUTE_COPY_MILLIS)), snapshot::saveIfDue);
        }
        vitals.serving(
                new RouteReadiness(routes),
                List.of(
                        new Pulse("the writer of routes", () -> writer.submit(() -> true), PULSE_TIMEOUT),
                        new Pulse("an event loop", server::turn, PULSE_TIMEOUT)));
    }

    private WarmCopy newSnapshot(Clock clock) {
        return new WarmCopy(
                routes,
                GenerationalFile.sealed(directory.path().resolve("routes"), ROUTE_GENERATIONS, FileOps.system()),
                clock);
    }

    /** Restores the route snapshot of an earlier run. Returns whether snapshots are enabled. */
    private boolean restore() {
        boolean snapshotsEnabled = config.get(NameServerKeys.ROUTE_COPY);
        if (snapshotsEnabled) {
            snapshot.restore(Duration.ofSeconds(config.get(NameServerKeys.RESTORED_SECONDS)));
            metrics.damaged("routes", snapshot.damagedFiles());
        }
        return snapshotsEnabled;
    }

    /** Uses half of the processors, capped by the heap so that a burst of large registrations cannot exhaust it. */
    private static int decoders(NameServerConfig config) {
        int half = Runtime.getRuntime().availableProcessors() / 2;
        int max = Math.min(
                config.whole(NameServerKeys.DEFAULT_THREADS),
                RouteMemory.registrationsAtATime(Runtime.getRuntime().maxMemory()));
        return Math.max(1, Math.min(max, half));
    }

    private void registerStateMetrics(boolean snapshotsEnabled, Clock clock) {
        metrics.gauge("pharos_connections", "Open connections.", connections::size);
        metrics.gauge("pharos_kv_entries", "Entries of the key-value store.", kv::size);
        StateMetrics.routes(metrics, routes);
        metrics.waiting(Map.of(
                "registration", decoding::backlog,
                "admin", admin::backlog,
                "watch", watching::backlog,
                "routes", writer::backlog));
        metrics.files(
                clock,
                Map.of(
                        "kv", config.kvFile(),
                        "fences", directory.path().resolve("fences.json"),
                        "routes", directory.path().resolve("routes"),
                        "config", directory.path().resolve("live")));
        PeerSetup.registerMetrics(peers, metrics);
        WatchSetup.registerMetrics(watch, metrics);
        ProbeSetup.registerMetrics(probes, routes, metrics);
        if (snapshotsEnabled) {
            StateMetrics.copy(metrics, snapshot);
        }
    }

    /**
     * Starts a name server. It serves requests when this method returns.
     *
     * @throws IOException if the port, a file or the data directory cannot be used; the one-line message says which and
     *     why
     */
    public static NameServer start(NameServerConfig config, Clock clock) throws IOException {
        config.remarks().forEach(remark -> LOG.warn("configuration remark=[{}]", remark));
        DataDirectory directory = DataDirectory.open(config.dataFolder());
        try {
            Threads threads = Threads.start(config, clock);
            try {
                return new NameServer(config, directory, threads, clock);
            } catch (IOException | RuntimeException failure) {
                threads.close();
                throw failure;
            }
        } catch (IOException | RuntimeException failure) {
            directory.close();
            throw failure;
        }
    }

    /** The listen port. */
    public int port() {
        return server.port();
    }

    /** The listen address, {@code host:port}. */
    public String address() {
        return config.get(ServerKeys.BIND_ADDRESS) + ":" + port();
    }

    /** The URL of the metrics and health endpoint, {@code http://host:port}; empty if it is disabled. */
    public Optional<String> metricsUrl() {
        return Optional.ofNullable(http).map(HttpEndpoint::url);
    }

    /** Finishes accepted requests, saves a route snapshot, and releases the port and data directory. Idempotent. */
    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        vitals.stopping();
        Controller current = controller;
        if (current != null) {
            current.close();
        }
        if (config.get(NameServerKeys.ROUTE_COPY)) {
            snapshotLoop.execute(snapshot::saveIfChanged);
        }
        // Stop snapshots first: closing the connections empties the routes that the next start should restore.
        snapshotLoop.close();
        fenceLoop.execute(roster::save);
        fenceLoop.close();
        if (config.get(ServerKeys.GRACEFUL)) {
            server.stop(Duration.ofSeconds(config.get(ServerKeys.SHUTDOWN_SECONDS)))
                    .join();
        }
        server.close();
        decoding.close();
        admin.close();
        watching.close();
        client.close();
        stopScanning();
        writer.close();
        // Closed last, so that health probes get a response during the whole shutdown.
        Threads.end(http, timer);
        try {
            directory.close();
        } catch (IOException failure) {
            LOG.warn("releasing the data directory failed folder=[{}]", directory.path(), failure);
        }
        LOG.info("name server stopped");
    }

    /** Lets a {@link #close} in another thread go on without waiting for the rest of its grace period. */
    void endGracePeriod() {
        server.close();
    }

    /** The timer outlives the writer, to which it submits the scans. Also waits for a submission in progress. */
    private void stopScanning() {
        scanning.cancel();
        timer.submit(() -> true).join();
    }

    /** Returns when route responses use the new settings, so that the caller sees its own change. */
    private void configure(LiveSettings live) {
        routes.configure(routeSettings(live)).toCompletableFuture().join();
    }

    private Routes newRoutes(LiveSettings live, Clock clock) {
        return new Routes(
                clock,
                writer,
                routeSettings(live),
                new Effects(),
                new FragmentRouteEncoder(),
                RouteMemory.of(Runtime.getRuntime().maxMemory(), config.get(NameServerKeys.ANSWER_CACHE_BYTES)),
                newRunId());
    }

    /** Returns a random id that distinguishes the route revisions of this run from those of other runs. */
    private static String newRunId() {
        return Long.toUnsignedString(new SecureRandom().nextLong(), Character.MAX_RADIX);
    }

    private HandlerParts internals(
            NameServerAccess access, OperatorCheck operators, AddressAliases aliases, Clock clock) {
        PublishedSlots slots = new PublishedSlots(kv, clock);
        Scheduler.Cancellation unused = snapshotLoop.every(Duration.ofMinutes(1), slots::expire);
        return new HandlerParts(
                new SelfReport(this::lacksQuorum, this::failingJobs, this::certificateFields),
                operators,
                roster.membership(),
                aliases,
                slots,
                new BrokerBuilds(new RemotingPeers(client, access.peerCredential())));
    }

    private RouteSettings routeSettings(LiveSettings live) {
        Map<String, String> orderConf =
                live.orderMessageEnable() ? kv.namespace(KvStore.ORDER_TOPICS).orElse(Map.of()) : Map.of();
        return new RouteSettings(
                live.supportActingMaster(),
                live.notifyMinBrokerIdChanged(),
                orderTopics.valid(orderConf),
                live.needWaitForService() ? Duration.ofSeconds(live.waitSecondsForService()) : Duration.ZERO,
                RouteSettings.DEFAULT.defaultTimeout(),
                ProbeSetup.of(config),
                PublishedSlots.fixed(kv));
    }

    /** The threads and services that start first, grouped so that a failed startup can close them. */
    private record Threads(
            NameServerMetrics metrics,
            Vitals vitals,
            @Nullable HttpEndpoint http,
            EventLoop writer,
            EventLoop timer,
            EventLoop snapshotLoop,
            EventLoop fenceLoop,
            RemotingClient client) {
        static Threads start(NameServerConfig config, Clock clock) throws IOException {
            EventLoop timer = new EventLoop("timer");
            NameServerMetrics metrics = new NameServerMetrics();
            Vitals vitals = new Vitals();
            HttpEndpoint http = null;
            try {
                http = HttpSetup.start(config, metrics.registry(), vitals, timer, clock);
                RemotingClient client = new RemotingClient("notify", RemotingSetup.ofClient(config), clock, timer);
                return new Threads(
                        metrics,
                        vitals,
                        http,
                        new EventLoop("routes"),
                        timer,
                        new EventLoop("route-copy"),
                        new EventLoop("fences"),
                        client);
            } catch (IOException | RuntimeException failure) {
                end(http, timer);
                throw failure;
            }
        }

        void close() {
            client.close();
            snapshotLoop.close();
            fenceLoop.close();
            writer.close();
            end(http, timer);
        }

        private static void end(@Nullable HttpEndpoint http, EventLoop timer) {
            if (http != null) {
                http.close();
            }
            timer.close();
        }
    }

    /** The side effects that the route writer requests. They never block. */
    private final class Effects implements RouteEffects {
        @Override
        public void minBrokerIdChanged(MinBrokerIdChange change) {
            NotifyMinBrokerIdChange notification = new NotifyMinBrokerIdChange(
                    change.minBrokerId(),
                    null,
                    change.minBrokerAddress(),
                    change.offlineBrokerAddress(),
                    change.haBrokerAddress());
            for (String receiver : change.receivers()) {
                notifyBroker(receiver, notification);
            }
        }

        private void notifyBroker(String receiver, NotifyMinBrokerIdChange notification) {
            CompletableFuture<Void> unused = client.notify(receiver, notification)
                    .whenComplete((done, failure) -> {
                        if (failure != null && notNotified.allows()) {
                            LOG.warn(
                                    "broker not notified address=[{}] reason=[{}]",
                                    Quoted.bounded(receiver),
                                    Quoted.bounded(String.valueOf(failure.getMessage())));
                        }
                    });
        }

        @Override
        public void closeSilentConnection(long connectionId) {
            connections.close(connectionId);
        }

        @Override
        public void follow(long connectionId) {
            probes.monitor(connectionId);
        }

        @Override
        public void ask(long connectionId) {
            probes.probe(connectionId, routes::answered);
        }

        @Override
        public long heardNanos(long connectionId, long otherwise) {
            return probes.heardNanos(connectionId, otherwise);
        }
    }
}
