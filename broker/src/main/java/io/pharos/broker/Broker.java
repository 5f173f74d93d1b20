package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.Away;
import io.pharos.broker.client.MembersFile;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.LiveSettings;
import io.pharos.broker.config.internal.ReplicationKeys;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.broker.handler.ConfigHandlers;
import io.pharos.broker.handler.MessageHandlers;
import io.pharos.broker.offset.internal.ConfirmedCommits;
import io.pharos.broker.registration.BrokerState;
import io.pharos.broker.registration.Farewell;
import io.pharos.broker.replication.internal.ReplicationStatus;
import io.pharos.broker.replication.internal.SlaveProofs;
import io.pharos.broker.settings.internal.GroupSettings;
import io.pharos.broker.stats.Statistics;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.route.Permission;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RequestTable;
import io.pharos.server.AccessSetup;
import io.pharos.server.Pulse;
import io.pharos.server.RemotingSetup;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.http.HttpEndpoint;
import io.pharos.store.StoreRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running broker. Several may run in one process, each with a folder of its own. Thread-safe. */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;
    private static final Duration OFFSETS_NOTED = Duration.ofMillis(100);
    private static final Duration SNAPSHOT_CHECK = Duration.ofMillis(200);
    private static final Duration MEMBERS_NOTED = Duration.ofSeconds(10);
    private static final Duration PULSE_PATIENCE = Duration.ofSeconds(2);

    /** Counters of groups in topics may take up a seventh of the heap. */
    private static final int HEAP_OF_A_COUNTED_GROUP = 8_192;

    /**
     * How far below the broker's port clients with the "VIP channel" look for it: old ones do by default, and so does the
     * dashboard. Source: the original's {@code MixAll.brokerVIPChannel}.
     */
    private static final int VIP_DISTANCE = 2;

    private volatile BrokerConfig config;
    private Scheduler.@Nullable Cancellation offsetFlush;
    private final @Nullable HttpEndpoint exporter;
    private final BrokerThreads threads;
    private final BrokerFiles files;
    private final Arrivals arrivals;
    private final ServicePermission permission;
    private final RoutePermission routePermission;
    private final Messaging messaging;
    private final PopSetup pop;
    private final FrontEnds frontEnds;
    private final ClientSetup clients;
    private final MembersFile members;
    private final NameServers nameServers;
    private final Replication replication;
    private final GroupSettings groupSettings;
    private final RemotingServer server;

    /** {@link #server}, for what may happen while it starts. */
    private final CompletableFuture<RemotingServer> listening = new CompletableFuture<>();

    private final AtomicBoolean closing = new AtomicBoolean();

    private Broker(
            BrokerConfig config,
            ConfigStore<LiveSettings> settings,
            BrokerThreads threads,
            BrokerFiles files,
            Arrivals arrivals)
            throws IOException {
        this.config = config;
        this.threads = threads;
        this.files = files;
        this.arrivals = arrivals;
        Clock clock = threads.clock();
        LogLimiter noise = new LogLimiter(clock, "requests that changed nothing", LOG_PERIOD, LOG_LINES);
        permission = new ServicePermission(settings.live().brokerPermission(), clock);
        routePermission = new RoutePermission(permission::announced, this::storeRefusesMessages);
        clients = ClientSetup.of(config, files, clock, threads.timer(), threads.keeping(), this::onceCaughtUp);
        members = new MembersFile(config.configFolder().resolve("members"), FileOps.system(), clock);
        clients.clients().expect(members.load());
        Statistics statistics = newStatistics();
        messaging = Messaging.of(
                config,
                files,
                new GroupRules(files.groups(), clients.clients(), clients.locks(), threads.creating(), noise),
                new Messaging.Service(permission, statistics, clients, threads),
                () -> settings.live().maxMessageSize(),
                noise);
        AccessSetup access = AccessSetup.of(config, BrokerPlanes.ALL, clock, threads.keeping());
        access.show(threads.metrics(), () -> 0);
        nameServers = new NameServers(
                config,
                () -> new BrokerState(files.topics().table(), routePermission.current()),
                new OrderedTopics(files.topics(), threads.keeping()),
                access.peerCredential(),
                threads.timer(),
                clock);
        nameServers.configure(config);
        pop = new PopSetup(config, files, messaging, threads, noise);
        frontEnds = new FrontEnds(() -> this.config, files, threads, access, clients.clients(), nameServers, listening);
        replication = new Replication(() -> this.config, files, nameServers, access, threads);
        groupSettings = new GroupSettings(
                settings, files.state(), threads.keeping(), replication.context.peers(), this::masterAddress);
        files.state().register(groupSettings);
        files.role().register(groupSettings);
        try {
            server = listen(requestTable(settings, statistics, access, noise).build(), settings, statistics, noise);
        } catch (IOException | RuntimeException failure) {
            replication.stop();
            nameServers.close();
            throw failure;
        }
        listening.complete(server);
        showState(statistics);
        exporter = threads.startExporter(config);
        begin(statistics);
    }

    /** Replays the log, takes the configured role, and opens the port. */
    private RemotingServer listen(
            RequestTable table, ConfigStore<LiveSettings> settings, Statistics statistics, LogLimiter noise)
            throws IOException {
        // Before the replay, which may change settings.
        settings.onChange(live -> reconfigure(config.updated(settings.current())));
        settings.onChange(this::changed);
        files.recover();
        groupSettings.enforceOrLog();
        replication.prepare(table, noise);
        arrivals.deliverTo(messaging.pulling(), pop.service(), files.delayed());
        return RemotingServer.builder(RemotingSetup.of(config), table, threads.clock(), threads.timer())
                .name("broker")
                .secondPort(config.whole(ServerKeys.LISTEN_PORT) - VIP_DISTANCE)
                .listener((connection, cause) -> clients.clients().closed(connection))
                .listener((connection, cause) -> replication.connectionClosed(connection))
                .observer(threads.metrics().and(statistics.sendTimes()))
                .start();
    }

    /** The master's address, if this broker is a slave that knows it. */
    private @Nullable String masterAddress() {
        ReplicationStatus status = replication.status();
        return status.master() ? null : status.masterAddress();
    }

    private boolean storeRefusesMessages() {
        return files.store()
                .refusal()
                .filter(refusal -> refusal.reason() != StoreRefused.Reason.CLOSED)
                .isPresent();
    }

    private Statistics newStatistics() {
        return new Statistics(
                new Statistics.Names(
                        config.get(BrokerKeys.BROKER_CLUSTER_NAME), files.groups()::contains, files.topics()::isSystem),
                threads.clock(),
                Machine.heapBytes() / HEAP_OF_A_COUNTED_GROUP);
    }

    private RequestTable.Builder requestTable(
            ConfigStore<LiveSettings> settings, Statistics statistics, AccessSetup access, LogLimiter noise) {
        ClientCreation creation = new ClientCreation(access.rules(), settings::live);
        RequestTable.Builder table = BrokerRequestTable.of(
                new BrokerRequestTable.Subjects(
                        permission, files, messaging, clients, statistics, config.identity(), nameServers::announced),
                creation,
                threads,
                noise);
        new ConfigHandlers(settings, groupSettings, nameServers::announced).enter(table, threads.admin());
        new MessageHandlers(files.store(), () -> config.whole(BrokerKeys.MAX_MSGS_NUM_BATCH))
                .enter(table, threads.admin());
        nameServers.enter(table);
        pop.enter(table, () -> config, clients, statistics, frontEnds.cluster());
        frontEnds.enter(table);
        SlaveProofs proofs = new SlaveProofs(replication.context, this::masterAddress);
        proofs.enter(table);
        replication.admission.verifyWith(proofs);
        replication.enter(table);
        if (config.get(ReplicationKeys.CONTROLLER_MODE)) {
            table.intercept(
                    UpdateConsumerOffset.SPEC.code(),
                    new ConfirmedCommits(files.offsets().replicated(), threads.keeping(), threads.timer()));
        }
        return table.behind(creation::gate);
    }

    /** Applies the run-time keys that are not part of {@link LiveSettings}. */
    private void reconfigure(BrokerConfig next) {
        long previousInterval = config.get(BrokerKeys.FLUSH_CONSUMER_OFFSET_INTERVAL);
        config = next;
        files.store().configure(StoreSetup.of(next), StoreSetup.limits(next), BrokerFiles.memoryBytes(next));
        messaging.configure(next);
        nameServers.configure(next);
        if (next.get(BrokerKeys.FLUSH_CONSUMER_OFFSET_INTERVAL) != previousInterval) {
            scheduleOffsetFlush();
        }
    }

    private synchronized void scheduleOffsetFlush() {
        if (offsetFlush != null) {
            offsetFlush.cancel();
        }
        offsetFlush = threads.keeping()
                .every(
                        Duration.ofMillis(config.get(BrokerKeys.FLUSH_CONSUMER_OFFSET_INTERVAL)),
                        files.offsets()::maintain);
    }

    private void onceCaughtUp(Runnable task) {
        CompletableFuture<Void> unused = listening.thenAccept(there -> there.afterTurn(task));
    }

    private void showState(Statistics statistics) {
        BrokerMetrics shown = new BrokerMetrics(threads.metrics(), config.get(BrokerKeys.BROKER_CLUSTER_NAME), name());
        shown.messages(statistics, files);
        shown.lag(files, threads.clock());
        messaging.deferred().show(shown, threads);
        new ConnectionMetrics(shown, clients.clients()).register();
        shown.state(permission, files, clients.clients());
        clients.show(threads.metrics());
        shown.storage(files.store(), threads.clock());
        shown.nameServers(nameServers::status);
        threads.metrics().gauge("pharos_connections", "Open connections.", server::connections);
        threads.metrics().gauge("pharos_held_pulls", "Pulls that wait for messages.", messaging.pulling()::waiting);
        threads.metrics()
                .waiting(Map.of(
                        "admin", threads.admin()::backlog,
                        "creating", threads.creating()::backlog,
                        "lookups", threads.lookups()::backlog,
                        "reads", threads.reading()::backlog));
    }

    /** An operator has changed settings, such as to take the broker out of service. */
    private void changed(LiveSettings settings) {
        // First what cannot fail: a broker that is to take no more messages takes none, whatever becomes of the rest.
        if (settings.brokerPermission() != permission.announced()) {
            permission.change(
                    settings.brokerPermission(), Duration.ofSeconds(config.get(BrokerKeys.PERMISSION_GRACE_SECONDS)));
            nameServers.changed();
        }
        files.change(settings);
    }

    /** What goes on by itself, and what may begin now that all is there. */
    private void begin(Statistics statistics) {
        if ((permission.announced() & Permission.WRITE) == 0) {
            LOG.warn(
                    "messages are refused because of brokerPermission permission=[{}] toTakeThem=[{}]",
                    permission.announced(),
                    "mqadmin updateBrokerConfig -b " + address() + " -k brokerPermission -v 6");
        }
        messaging.pulling().start(threads.timer());
        statistics.start(threads.timer());
        scheduleOffsetFlush();
        threads.keeping().every(OFFSETS_NOTED, files.offsets()::note);
        threads.snapshots().every(SNAPSHOT_CHECK, this::writeSnapshots);
        threads.keeping().every(MEMBERS_NOTED, () -> members.note(this::present));
        files.topics().onChange(nameServers::changed);
        routePermission.watch(threads.timer(), nameServers::changed);
        replication.start();
        threads.vitals()
                .serving(
                        new Readiness(files.store(), nameServers::status, replication::status),
                        List.of(new Pulse("an event loop", server::turn, PULSE_PATIENCE)));
    }

    private void writeSnapshots() {
        files.state().snapshots().writeIfDue(Duration.ofMillis(config.get(BrokerKeys.FLUSH_CONSUMER_OFFSET_INTERVAL)));
    }

    private List<Away> present() {
        return clients.clients().members(clients.stuck().pulled());
    }

    /**
     * Starts a broker; when this returns it answers.
     *
     * @throws IOException when the port, a file or the folder cannot be used; the message is one line that says which and
     *     why
     */
    public static Broker start(BrokerConfig config, Clock clock) throws IOException {
        config.remarks().forEach(remark -> LOG.warn("configuration remark=[{}]", remark));
        return start(config, BrokerThreads.start(config, clock));
    }

    /** The same on threads that are there; they end with the broker. */
    static Broker start(BrokerConfig config, BrokerThreads threads) throws IOException {
        Clock clock = threads.clock();
        try {
            LogLimiter noise = new LogLimiter(clock, "updates that changed nothing", LOG_PERIOD, LOG_LINES);
            ConfigStore<LiveSettings> settings = config.inForce(FileOps.system(), noise);
            Arrivals arrivals = new Arrivals();
            BrokerConfig current = config.updated(settings.current());
            BrokerFiles files = BrokerFiles.open(current, settings.live(), arrivals, threads.delaying(), clock);
            try {
                return new Broker(current, settings, threads, files, arrivals);
            } catch (IOException | RuntimeException failure) {
                files.close();
                throw failure;
            }
        } catch (IOException | RuntimeException failure) {
            threads.end();
            throw failure;
        }
    }

    /** The port that is listened on. */
    public int port() {
        return server.port();
    }

    /** The address that clients reach it by, {@code host:port}. */
    public String address() {
        return config.address();
    }

    /** Where metrics and health are shown, {@code http://host:port}; empty when that is switched off. */
    public Optional<String> metricsUrl() {
        return Optional.ofNullable(threads.http()).map(HttpEndpoint::url);
    }

    /** The entry for front ends other than remoting. Not part of the public API. */
    public BrokerCore core() {
        return frontEnds;
    }

    /** Name of its group of brokers. */
    public String name() {
        return config.get(BrokerKeys.BROKER_NAME);
    }

    /**
     * What a stop left behind that an operator should know of. Immutable.
     *
     * @param untold name servers that could not be told, with the reason: they notice by the end of the connection
     * @param delayed messages that wait for their time, which they will not come at while the broker is stopped
     * @param unstored what the disk did not take, and pending timed messages; a sentence each
     */
    public record LeftBehind(Map<String, String> untold, long delayed, List<String> unstored) {
        /** Of a process whose broker left something behind; not 3, with which a JVM ends that is out of memory. */
        public static final int EXIT_CODE = 4;

        /** Whether all went well. */
        public boolean isNothing() {
            return untold.isEmpty() && delayed == 0 && unstored.isEmpty();
        }

        /** What it is. */
        public String sentence() {
            List<String> parts = new ArrayList<>(unstored);
            if (delayed > 0) {
                parts.add(delayed + " delayed messages wait for its next start");
            }
            if (!untold.isEmpty()) {
                parts.add("name servers were not told: " + untold);
            }
            return String.join("; ", parts);
        }
    }

    @Override
    public void close() {
        LeftBehind unused = stop();
    }

    /** Answers for a while that peers should go elsewhere. */
    private void sendAway(Duration grace) {
        CompletableFuture<Void> ended = server.stop(grace);
        // Older peers do not know that answer and are served as before, so pulls of theirs may be held.
        Scheduler.Cancellation unused = threads.timer().schedule(grace, messaging.pulling()::releaseAll);
        unused = threads.timer().schedule(grace, pop.service()::releaseAll);
        ended.join();
    }

    /**
     * Takes leave of the name servers, ends the connections once what came over them is answered, brings everything to the disk
     * and lets go of port and folder. Called again it does nothing.
     */
    public LeftBehind stop() {
        if (!closing.compareAndSet(false, true)) {
            return new LeftBehind(Map.of(), 0, List.of());
        }
        threads.vitals().stopping();
        replication.mode().handOver();
        // Producers that have not heard of it yet are served until the end: some would not try another broker.
        Farewell farewell = nameServers.leave();
        members.noteLast(present());
        if (config.get(ServerKeys.GRACEFUL)) {
            sendAway(Duration.ofSeconds(config.get(ServerKeys.SHUTDOWN_SECONDS)));
        }
        pop.service().publishOffsets();
        replication.mode().finish(() -> clients.clients().size() > 0);
        messaging.pulling().releaseAll();
        pop.service().releaseAll();
        frontEnds.stop();
        server.close();
        pop.service().publishOffsets();
        arrivals.deliverTo();
        if (exporter != null) {
            exporter.close();
        }
        replication.stop();
        threads.endWork();
        // The master delivers what waits in a slave.
        long delayed = files.role().isMaster() ? files.delayed().waiting() : 0;
        List<String> unfinished = new ArrayList<>(messaging.deferred().prepareStop());
        unfinished.addAll(files.close());
        replication.mode().closed();
        messaging.deferred().close();
        LeftBehind left = new LeftBehind(farewell.untold(), delayed, unfinished);
        // Last, because a name that is being looked up can hold it up.
        nameServers.close();
        threads.end();
        LOG.info("broker stopped name=[{}] leftBehind=[{}]", name(), left.sentence());
        return left;
    }
}
