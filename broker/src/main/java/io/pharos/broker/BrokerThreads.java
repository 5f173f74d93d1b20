package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.remoting.BindFailed;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.HttpSetup;
import io.pharos.server.ServerMetrics;
import io.pharos.server.Vitals;
import io.pharos.server.http.HttpEndpoint;
import io.prometheus.metrics.model.snapshots.Labels;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What runs before the rest of a broker is there, and ends after it.
 *
 * @param timer for what is short: deadlines of calls, held pulls, the registry of clients
 * @param delaying runs scheduled work
 * @param keeping writes small files: offsets, credentials
 * @param snapshots writes the snapshots of the state log
 * @param popping serves pops that were woken
 * @param admin for what administrators ask: it may be long
 * @param creating makes the topics and groups that a first message or heartbeat waits for
 * @param lookups waits for the disk when clients ask for something single: offsets by time, messages that come back
 * @param reading waits for the disk when consumers ask for old messages
 * @param filtering compiles and evaluates SQL92 filters
 * @param http null when it is switched off
 */
record BrokerThreads(
        Clock clock,
        EventLoop timer,
        EventLoop delaying,
        EventLoop keeping,
        EventLoop snapshots,
        EventLoop popping,
        WorkerPool admin,
        WorkerPool creating,
        WorkerPool lookups,
        WorkerPool reading,
        WorkerPool filtering,
        ServerMetrics metrics,
        Vitals vitals,
        @Nullable HttpEndpoint http) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerThreads.class);
    private static final Duration EXPORTER_TIMEOUT = Duration.ofSeconds(5);
    private static final int POOL_THREADS = 2;
    private static final int POOL_QUEUE = 10_000;
    private static final int READING_THREADS = 4;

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
            // The first to listen and the last to close: there is an answer while the rest starts and stops.
            HttpEndpoint http = HttpSetup.start(config, metrics.registry(), vitals, timer, clock);
            return new BrokerThreads(
                    clock,
                    timer,
                    new EventLoop("delays"),
                    new EventLoop("offsets"),
                    new EventLoop("snapshots"),
                    new EventLoop("pop"),
                    pool("admin"),
                    pool("creating"),
                    pool("lookups"),
                    new WorkerPool("reads", READING_THREADS, POOL_QUEUE),
                    new WorkerPool(
                            "filters",
                            Math.max(POOL_THREADS, Runtime.getRuntime().availableProcessors() / 2),
                            POOL_QUEUE),
                    metrics,
                    vitals,
                    http);
        } catch (IOException | RuntimeException failure) {
            timer.close();
            throw failure;
        }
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

    void showBacklogs() {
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

    /** Its threads are there while there is work. */
    private static WorkerPool pool(String name) {
        return new WorkerPool(name, POOL_THREADS, POOL_QUEUE);
    }

    /** Ends what changes something, after it has finished what it was given. */
    void endWork() {
        lookups.close();
        admin.close();
        reading.close();
        filtering.close();
        creating.close();
        delaying.close();
        popping.close();
        keeping.close();
        snapshots.close();
    }

    /** Ends the rest. */
    void end() {
        endWork();
        if (http != null) {
            http.close();
        }
        timer.close();
    }
}
