package io.pharos.broker;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.consume.pull.PullFeature;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.frontend.FrontEndFeature;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.replication.replica.ReplicationFeature;
import io.pharos.broker.replication.stream.PromotionRecord;
import io.pharos.broker.retention.tier.PendingRestore;
import io.pharos.broker.state.access.AccessControl;
import io.pharos.broker.state.access.AccessFeature;
import io.pharos.broker.state.registration.RegistrationFeature;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingServer;
import io.pharos.server.AccessSetup;
import io.pharos.server.CertificateExpiry;
import io.pharos.server.Pulse;
import io.pharos.server.access.Plane;
import io.pharos.server.access.Planes;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.http.HttpEndpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running broker. Several may run in one process, each with its own directory. Thread-safe. */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;
    private static final Duration PULSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Clients with the "VIP channel" enabled connect to a port this far below the broker's. Old clients and the
     * dashboard do so by default. Source: Apache RocketMQ's {@code MixAll.brokerVIPChannel}.
     */
    private static final int VIP_DISTANCE = 2;

    private final LiveConfig config;
    private final BrokerThreads threads;
    private final Assembly features;
    private final RemotingServer server;
    private final @Nullable HttpEndpoint exporter;
    private final WarmUp warmUp;

    /** Completes with {@link #server}, for tasks that may arise while the server starts. */
    private final CompletableFuture<RemotingServer> listening = new CompletableFuture<>();

    private final AtomicBoolean closing = new AtomicBoolean();

    private Broker(
            LiveConfig config,
            BrokerThreads threads,
            List<BiFunction<FeatureContext, StorageFeature, Feature>> extraFeatures)
            throws IOException {
        this.config = config;
        this.threads = threads;
        Clock clock = threads.clock();
        // First, because it changes the role that the others read.
        PromotionRecord promotion = new PromotionRecord(config);
        AccessSetup planes = access(config.get(), threads.persistence(), clock);
        AccessControl users = new AccessControl(
                config, planes.credentials(), task -> threads.persistence().schedule(Duration.ZERO, task), clock);
        AccessSetup access = new AccessSetup(
                planes.rules().withSigners(users::signer), planes.credentials(), planes.peerCredential());
        Arrivals arrivals = new Arrivals();
        StorageFeature storage = new StorageFeature(
                config,
                new PendingRestore(config),
                arrivals,
                threads.delaying(),
                threads.snapshots(),
                threads.state(),
                clock);
        features = new Assembly(config, storage, access.rules(), threads, arrivals);
        LogLimiter logLimiter = new LogLimiter(clock, "requests that changed nothing", LOG_PERIOD, LOG_LINES);
        try {
            FeatureContext context = new FeatureContext(
                    config,
                    MemoryBudget.ofHeap(),
                    threads.timer(),
                    threads.persistence(),
                    logLimiter,
                    clock,
                    users.guard());
            new BrokerFeatures(features, context, storage, threads, access, listening).addAll(users, promotion);
            extraFeatures.forEach(feature -> features.add(feature.apply(context, storage)));
            features.runtimeInfo(() ->
                    listening.isDone() ? new CertificateExpiry(listening.join().portGuard()).fields() : Map.of());
            server = features.recover(logLimiter)
                    .name("broker")
                    .secondPort(config.get().whole(ServerKeys.LISTEN_PORT) - VIP_DISTANCE)
                    .start();
        } catch (IOException | RuntimeException failure) {
            StopReport unused = new StopReport();
            features.stop(StopStage.DISCONNECT, unused);
            features.shutDown(unused);
            throw failure;
        }
        listening.complete(server);
        access.show(threads.metrics(), () -> 0);
        threads.metrics().gauge("pharos_connections", "Open connections.", server::connections);
        new CertificateExpiry(server.portGuard()).show(threads.metrics());
        threads.registerBacklogMetrics();
        features.start();
        exporter = threads.startExporter(config.get());
        threads.vitals().serving(readiness(storage), List.of(new Pulse("an event loop", server::turn, PULSE_TIMEOUT)));
        warmUp = new WarmUp(
                threads.timer(),
                this::wantsWarmUp,
                storage.store()::logEnd,
                new ScratchBroker(config.get(), threads.clock()));
    }

    /** Only a controller promotes a slave without a restart. */
    private boolean wantsWarmUp() {
        return config.get().get(ReplicationKeys.CONTROLLER_MODE)
                && config.get().get(ReplicationKeys.WARM_UP)
                && !features.feature(ReplicationFeature.class).status().master();
    }

    private Readiness readiness(StorageFeature storage) {
        return new Readiness(
                storage.store(),
                features.feature(RegistrationFeature.class).nameServers()::status,
                features.feature(ReplicationFeature.class)::status,
                features.feature(AccessFeature.class)::problem,
                features.feature(FrontEndFeature.class)::isGrpcStarting);
    }

    /** Builds the access rules of the planes. Each request's plane is in its descriptor. */
    static AccessSetup access(BrokerConfig config, Scheduler background, Clock clock) throws IOException {
        return AccessSetup.of(config, new Planes(Map.of(Plane.CLIENT, Set.of())), clock, background);
    }

    /**
     * Starts a broker, which serves requests when this method returns.
     *
     * @throws IOException if the port, a file or the directory cannot be used; the one-line message says which and why
     */
    public static Broker start(BrokerConfig config, Clock clock) throws IOException {
        logRemarks(config, false);
        BrokerConfig declared = config;
        try {
            Broker broker = start(config, BrokerThreads.start(config, clock), List.of());
            declared = broker.config.get();
            return broker;
        } finally {
            // A key is known to be unknown only once the features have declared theirs.
            logRemarks(declared, true);
        }
    }

    private static void logRemarks(BrokerConfig config, boolean aboutUnknownKeys) {
        config.remarks().stream()
                .filter(remark -> remark.startsWith("unknown key [") == aboutUnknownKeys)
                .forEach(remark -> LOG.warn("configuration remark=[{}]", remark));
    }

    /** Starts a broker on the given threads, which stop with it, and appends extra features to the list. */
    static Broker start(
            BrokerConfig config,
            BrokerThreads threads,
            List<BiFunction<FeatureContext, StorageFeature, Feature>> extraFeatures)
            throws IOException {
        try {
            return new Broker(new LiveConfig(config, threads.clock()), threads, extraFeatures);

        } catch (IOException | RuntimeException failure) {
            threads.end();
            throw failure;
        }
    }

    /** The listening port. */
    public int port() {
        return server.port();
    }

    /** The address that clients connect to, as {@code host:port}. */
    public String address() {
        return config.get().address();
    }

    /** The URL of the metrics and health endpoint, {@code http://host:port}; empty if it is disabled. */
    public Optional<String> metricsUrl() {
        return Optional.ofNullable(threads.http()).map(HttpEndpoint::url);
    }

    /** The entry for front ends other than remoting. Not part of the public API. */
    public BrokerCore core() {
        return features.feature(FrontEndFeature.class);
    }

    Assembly features() {
        return features;
    }

    /** The broker name, which all replicas of a broker group share. */
    public String name() {
        return config.get().get(BrokerKeys.BROKER_NAME);
    }

    /**
     * The unfinished work of a shutdown that an operator should know about. Immutable.
     *
     * @param untold the name servers from which unregistering failed, with the reason; they detect the closed
     *     connection
     * @param delayed the number of pending delayed messages, which are not delivered while the broker is stopped
     * @param unstored one sentence each for state that could not be written to disk and for pending timed messages
     */
    public record LeftBehind(Map<String, String> untold, long delayed, List<String> unstored) {
        /**
         * The exit code after a shutdown with unfinished work. It is not 3, which a JVM uses when it is out of memory.
         */
        public static final int EXIT_CODE = 4;

        /** Whether the shutdown left no unfinished work. */
        public boolean isNothing() {
            return untold.isEmpty() && delayed == 0 && unstored.isEmpty();
        }

        /** Describes the unfinished work in one line. */
        public String sentence() {
            List<String> parts = new ArrayList<>(unstored);
            if (delayed > 0) {
                parts.add(delayed + " delayed messages wait for its next start");
            }
            if (!untold.isEmpty()) {
                parts.add("unregistering from name servers failed: " + untold);
            }
            return String.join("; ", parts);
        }
    }

    @Override
    public void close() {
        LeftBehind unused = stop();
    }

    /** Tells peers to use another broker for the length of the grace period. */
    private void drainConnections(Duration grace) {
        CompletableFuture<Void> ended = server.stop(grace);
        // Older peers do not know that response and are served as before, so they may have pending long polls.
        Scheduler.Cancellation unused = threads.timer()
                .schedule(grace, features.feature(PullFeature.class).pulling()::releaseAll);

        ended.join();
    }

    /**
     * Unregisters from the name servers, closes the connections once their requests have been served, flushes all data,
     * and releases the port and the directory. Further calls do nothing.
     */
    public LeftBehind stop() {
        if (!closing.compareAndSet(false, true)) {
            return new LeftBehind(Map.of(), 0, List.of());
        }
        threads.vitals().stopping();
        StopReport report = new StopReport();
        features.stop(StopStage.LEAVE, report);
        warmUp.close();
        if (config.get().get(ServerKeys.GRACEFUL)) {
            drainConnections(Duration.ofSeconds(config.get().get(ServerKeys.SHUTDOWN_SECONDS)));
        }
        features.stop(StopStage.FLUSH, report);
        features.stop(StopStage.RELEASE, report);
        features.stop(StopStage.DISCONNECT, report);
        server.close();
        if (exporter != null) {
            exporter.close();
        }
        features.shutDown(report);
        LeftBehind left = new LeftBehind(report.unnotified(), report.delayed(), report.problems());

        threads.end();
        LOG.info("broker stopped name=[{}] leftBehind=[{}]", name(), left.sentence());
        return left;
    }
}
