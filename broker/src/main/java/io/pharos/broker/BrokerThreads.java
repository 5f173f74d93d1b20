package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.TierKeys;
import io.pharos.broker.replication.replica.ReplicationFeature;
import io.pharos.broker.retention.tier.TierFeature;
import io.pharos.broker.state.registration.NameServers;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.remoting.BindFailed;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.HttpSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.Vitals;
import io.pharos.server.http.HttpEndpoint;
import io.pharos.store.tier.TierPools;
import io.prometheus.metrics.model.snapshots.Labels;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads and services that start before the rest of a broker and stop after it. Features close {@code state},
 * {@code lite}, {@code retention}, {@code tier}, {@code registration} and {@code replication} earlier, each at its stage of a stop.
 *
 * @param timer runs short tasks: call timeouts, long polls and the client registry
 * @param delaying runs scheduled work
 * @param persistence writes small files: offsets, credentials
 * @param snapshots writes the snapshots of the state log
 * @param popping serves pops that were woken
 * @param state applies confirmed state records
 * @param lite serves lite topics, and reads their index
 * @param retention advances the minimum offsets of topics
 * @param tier writes to tiered storage, and reads from it
 * @param registration registers with the name servers, and resolves their names
 * @param replication streams the log, and changes the broker's role
 * @param admin serves admin requests, which may take long
 * @param creating creates the topics and groups that a first message or heartbeat waits for
 * @param lookups runs single disk lookups for clients: offsets by time, messages that consumers send back
 * @param reading reads old messages from disk for consumers
 * @param filtering compiles and evaluates SQL92 filters
 * @param lanes opens and closes lanes, and hands their messages back
 * @param catalog pulls cluster-wide changes from other masters, and applies them
 * @param http null if the endpoint is disabled
 */
record BrokerThreads(
        Clock clock,
        EventLoop timer,
        EventLoop delaying,
        EventLoop persistence,
        EventLoop snapshots,
        EventLoop popping,
        EventLoop state,
        EventLoop lite,
        EventLoop retention,
        TierFeature.Threads tier,
        NameServers.Threads registration,
        ReplicationFeature.Threads replication,
        WorkerPool admin,
        WorkerPool creating,
        WorkerPool lookups,
        WorkerPool reading,
        WorkerPool filtering,
        WorkerPool lanes,
        WorkerPool catalog,
        ServerMetrics metrics,
        Vitals vitals,
        @Nullable HttpEndpoint http) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerThreads.class);
    private static final Duration EXPORTER_TIMEOUT = Duration.ofSeconds(5);
    private static final int POOL_THREADS = 2;
    private static final int POOL_QUEUE = 10_000;
    private static final int READING_THREADS = 4;
    private static final int REPLICATION_IO_THREADS = 4;
    private static final int REPLICATION_IO_QUEUE = 64;
    private static final int NAME_LOOKUP_QUEUE = 16;

    /** Several threads, so that a lookup that hangs delays only a few others. */
    private static final int NAME_LOOKUP_THREADS = 4;

    static BrokerThreads start(BrokerConfig config, Clock clock) throws IOException {
        EventLoop timer = new EventLoop("timer");
        ServerMetrics metrics = new ServerMetrics(
                "broker",
                BrokerRequests.ALL,
                Labels.of(
                        "cluster",
                        config.identity().cluster(),
                        "node_id",
                        config.identity().name()));
        Vitals vitals = new Vitals();
        try {
            // This endpoint opens first and closes last, so that it responds during startup and shutdown.
            HttpEndpoint http = HttpSetup.start(config, metrics.registry(), vitals, timer, clock);
            return new BrokerThreads(
                    clock,
                    timer,
                    new EventLoop("delays"),
                    new EventLoop("offsets"),
                    new EventLoop("snapshots"),
                    new EventLoop("pop"),
                    new EventLoop("state"),
                    new EventLoop("lite"),
                    new EventLoop("retention"),
                    new TierFeature.Threads(
                            config.get(TierKeys.URL).isEmpty() ? null : new EventLoop("tier"), new TierPools()),
                    new NameServers.Threads(
                            new EventLoop("registrar"),
                            new WorkerPool("lookup", NAME_LOOKUP_THREADS, NAME_LOOKUP_QUEUE)),
                    replicationThreads(),
                    pool("admin"),
                    pool("creating"),
                    pool("lookups"),
                    new WorkerPool("reads", READING_THREADS, POOL_QUEUE),
                    new WorkerPool(
                            "filters",
                            Math.max(POOL_THREADS, Runtime.getRuntime().availableProcessors() / 2),
                            POOL_QUEUE),
                    new WorkerPool("lanes", 1, POOL_QUEUE),
                    new WorkerPool("catalog", 1, POOL_QUEUE),
                    metrics,
                    vitals,
                    http);
        } catch (IOException | RuntimeException failure) {
            timer.close();
            throw failure;
        }
    }

    private static ReplicationFeature.Threads replicationThreads() {
        return new ReplicationFeature.Threads(
                new EventLoop("replication"),
                new EventLoop("replication-role"),
                new EventLoop("replication-poll"),
                new WorkerPool("replication-io", REPLICATION_IO_THREADS, REPLICATION_IO_QUEUE));
    }

    /** Serves the metrics where Apache RocketMQ's Prometheus exporter would; null if that is off or cannot bind. */
    @Nullable
    HttpEndpoint startExporter(BrokerConfig config) {
        if (!config.get(BrokerKeys.METRICS_EXPORTER_TYPE).equals("PROM")) {
            return null;
        }
        String host = config.get(BrokerKeys.METRICS_PROM_EXPORTER_HOST);
        HttpEndpoint.Setup setup = new HttpEndpoint.Setup(
                host.isEmpty() ? config.get(BrokerKeys.BROKER_IP1) : host,
                config.whole(BrokerKeys.METRICS_PROM_EXPORTER_PORT),
                new BindFailed.Setting(
                        BrokerKeys.METRICS_PROM_EXPORTER_HOST.name(), BrokerKeys.METRICS_PROM_EXPORTER_PORT.name(), ""),
                EXPORTER_TIMEOUT);
        try {
            return HttpEndpoint.start(setup, metrics.registry(), vitals::health, vitals::readiness, timer, clock);
        } catch (IOException failure) {
            LOG.warn("Prometheus exporter not started reason=[{}]", failure.getMessage());
            return null;
        }
    }

    Stream<EventLoop> loops() {
        return Stream.concat(
                Stream.of(
                        timer,
                        delaying,
                        persistence,
                        snapshots,
                        popping,
                        state,
                        lite,
                        retention,
                        registration.loop(),
                        replication.loop(),
                        replication.roles(),
                        replication.polling()),
                Stream.ofNullable(tier.work()));
    }

    void registerBacklogMetrics() {
        metrics.waiting(Map.of(
                "admin",
                admin::backlog,
                "creating",
                creating::backlog,
                "lookups",
                lookups::backlog,
                "reads",
                reading::backlog));
    }

    /** Creates a pool whose threads exist only while it has work. */
    private static WorkerPool pool(String name) {
        return new WorkerPool(name, POOL_THREADS, POOL_QUEUE);
    }

    /** Gives each verification of tiered storage a thread of its own. A stop does not wait for it. */
    Executor verifying() {
        return threadPerTask("tier-verify");
    }

    /** Merges of timer runs are rare, run one at a time, and end soon after the timer table is closed. */
    Executor merging() {
        return threadPerTask("timer-merge");
    }

    private static Executor threadPerTask(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.start();
        };
    }

    /** Stops the threads that change state, after they have finished their queued tasks. */
    void stopWorkers() {
        catalog.close();
        lanes.close();
        lookups.close();
        admin.close();
        reading.close();
        filtering.close();
        creating.close();
        delaying.close();
        popping.close();
        persistence.close();
        snapshots.close();
    }

    /** Stops all threads and the HTTP endpoint. */
    void end() {
        stopWorkers();
        // After a failed startup, no feature may have closed these.
        replication.close();
        registration.loop().close();
        registration.lookups().close();
        tier.reads().close();
        Optional.ofNullable(tier.work()).ifPresent(EventLoop::close);
        retention.close();
        lite.close();
        state.close();
        if (http != null) {
            http.close();
        }
        timer.close();
    }
}
