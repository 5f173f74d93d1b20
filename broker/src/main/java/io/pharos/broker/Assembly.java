package io.pharos.broker;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.admin.handler.Unsupported;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.SendStages;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.request.Pipeline;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Gate;
import io.pharos.remoting.Handler;
import io.pharos.remoting.Interceptor;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RemotingObserver;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.RemotingSetup;
import io.pharos.server.access.AccessRules;
import io.pharos.server.config.ConfigKey;
import io.pharos.store.ArrivalListener;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects what the features contribute, and runs it: in their order at startup, in reverse order at shutdown. */
final class Assembly implements Contributions {
    private static final Logger LOG = LoggerFactory.getLogger(Assembly.class);

    private final LiveConfig config;
    private final StorageFeature storage;
    private final BrokerThreads threads;
    private final Arrivals arrivals;
    private final Pipeline pipeline;
    private final SendStages sendStages;
    private final Map<Class<?>, ExtensionPoint<?>> extensionPoints = new HashMap<>();
    private final List<Feature> features = new ArrayList<>();
    private final List<Consumer<BrokerMetrics>> metrics = new ArrayList<>();
    private final Deque<Supplier<Map<String, String>>> runtimeInfo = new ArrayDeque<>();
    private final List<ArrivalListener> arrivalListeners = new ArrayList<>();
    private final List<Consumer<Connection>> closeListeners = new ArrayList<>();
    private final List<BackgroundJob> jobs = new CopyOnWriteArrayList<>();
    private final Map<String, WayBack> waysBack = new LinkedHashMap<>();
    private final List<Task> recoveries = new ArrayList<>();
    private final List<Runnable> starts = new ArrayList<>();
    private final Map<StopStage, Deque<Consumer<StopReport>>> stops = new EnumMap<>(StopStage.class);
    private RemotingObserver observer;
    private volatile @Nullable RequestDispatcher dispatcher;

    /** Starts with the storage feature, which holds the state and the role of all others. */
    Assembly(LiveConfig config, StorageFeature storage, AccessRules access, BrokerThreads threads, Arrivals arrivals) {
        this.config = config;
        this.storage = storage;
        this.threads = threads;
        this.arrivals = arrivals;
        pipeline = new Pipeline(access);
        sendStages = new SendStages(storage.state()::appendBatchUnapplied);
        observer = threads.metrics();
        add(storage);
        runtimeInfo.push(() -> {
            List<String> failing = failingJobs();
            return failing.isEmpty() ? Map.of() : Map.of(Build.FAILING_JOBS_KEY, String.join("\n", failing));
        });
    }

    private List<String> failingJobs() {
        List<String> failing = new ArrayList<>(storage.failingJobs());
        failing.addAll(BackgroundJob.failing(jobs.stream()));
        threads.loops().forEach(loop -> failing.addAll(loop.failingJobs()));
        return failing;
    }

    <F extends Feature> F add(F feature) {
        features.add(feature);
        feature.contribute(this);
        return feature;
    }

    /** Returns the added feature of the given type. */
    <F extends Feature> F feature(Class<F> type) {
        return features.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    Handler<Request> afterCatalog() {
        return pipeline::serveAfterCatalog;
    }

    Collection<RequestDescriptor<?>> descriptors() {
        return pipeline.descriptors();
    }

    /** Restores the state and takes the configured role. Returns the server for the caller to start. */
    RemotingServer.Builder recover(LogLimiter logLimiter) throws IOException {
        pipeline.handlers().otherwise(Unsupported::reason);
        RequestTable table = pipeline.build();
        dispatcher = new RequestDispatcher(table, logLimiter);
        for (Task recovery : recoveries) {
            recovery.run();
        }
        arrivals.deliverTo(arrivalListeners.toArray(ArrivalListener[]::new));
        return RemotingServer.builder(RemotingSetup.of(config.get()), table, threads.clock(), threads.timer())
                .listener((connection, cause) -> closeListeners.forEach(listener -> listener.accept(connection)))
                .observer(observer);
    }

    /** Starts the features. Called once the port is open. */
    void start() {
        BrokerIdentity identity = config.get().identity();
        BrokerMetrics brokerMetrics = new BrokerMetrics(threads.metrics(), identity.cluster(), identity.name());
        metrics.forEach(registration -> registration.accept(brokerMetrics));
        threads.metrics()
                .gauge(
                        "pharos_failing_jobs",
                        "Background jobs whose last run has failed.",
                        () -> failingJobs().size());
        starts.forEach(Runnable::run);
    }

    /** Runs one stage of the shutdown. A feature that fails does not keep the others from storing their state. */
    void stop(StopStage stage, StopReport report) {
        for (Consumer<StopReport> task : stops.getOrDefault(stage, new ArrayDeque<>())) {
            try {
                task.accept(report);
            } catch (RuntimeException failure) {
                LOG.error("a shutdown step failed stage=[{}]", stage, failure);
                report.problem("a shutdown step failed, see the log: " + failure);
            }
        }
    }

    /** Runs the stages that follow the closing of the ports. */
    void shutDown(StopReport report) {
        arrivals.deliverTo();
        stop(StopStage.QUIESCE, report);
        threads.stopWorkers();
        stop(StopStage.FINISH, report);
        stop(StopStage.PERSIST, report);
        stop(StopStage.CLOSE, report);
    }

    @Override
    public RequestTable.Builder requests(RequestDescriptor<?>... descriptors) {
        Stream.of(descriptors).forEach(pipeline::describe);
        return pipeline.handlers();
    }

    @Override
    public void stage(Stage stage, Function<RequestDescriptor<?>, @Nullable Interceptor> steps) {
        pipeline.add(stage, steps);
    }

    @Override
    public void authentication(BiFunction<RequestDescriptor<?>, @Nullable Gate, @Nullable Gate> gates) {
        pipeline.authenticateBy(gates);
    }

    @Override
    public Supplier<RequestDispatcher> dispatcher() {
        return () -> Objects.requireNonNull(dispatcher, "dispatcher");
    }

    @Override
    public void sendStage(SendStage stage) {
        sendStages.add(stage);
    }

    @Override
    public SendStages sendStages() {
        return sendStages;
    }

    @Override
    public void keys(ConfigKey<?>... keys) {
        config.declare(List.of(keys));
    }

    @Override
    public void extensionPoint(ExtensionPoint<?> point) {
        if (extensionPoints.putIfAbsent(point.type(), point) != null) {
            throw new IllegalStateException(
                    "two features accept extensions of " + point.type().getSimpleName());
        }
    }

    @Override
    public <T> void extend(Class<T> type, T extension) {
        ExtensionPoint<?> point = extensionPoints.get(type);
        if (point == null) {
            throw new IllegalStateException("no earlier feature accepts extensions of " + type.getSimpleName());
        }
        point.add(extension);
    }

    @Override
    public WorkerPool pool(Pool pool) {
        return switch (pool) {
            case ADMIN -> threads.admin();
            case CREATING -> threads.creating();
            case LOOKUPS -> threads.lookups();
            case READING -> threads.reading();
        };
    }

    @Override
    public void state(StateComponent component) {
        storage.state().register(component);
        WayBack declared = component.wayBack();
        waysBack.putIfAbsent(declared.subject(), declared);
    }

    @Override
    public void wayBack(WayBack declaration) {
        waysBack.put(declaration.subject(), declaration);
    }

    /** In the order of the features. */
    List<WayBack> waysBack() {
        return List.copyOf(waysBack.values());
    }

    @Override
    public void masterService(MasterService service) {
        storage.role().register(service);
    }

    @Override
    public void onConfigure(Consumer<BrokerConfig> listener) {
        config.onChange(listener);
    }

    @Override
    public void metrics(Consumer<BrokerMetrics> registration) {
        metrics.add(registration);
    }

    @Override
    public void job(BackgroundJob job) {
        jobs.add(job);
    }

    @Override
    public void runtimeInfo(Supplier<Map<String, String>> entries) {
        runtimeInfo.push(entries);
    }

    @Override
    public Supplier<Map<String, String>> collectedRuntimeInfo() {
        return () -> {
            Map<String, String> all = new HashMap<>();
            runtimeInfo.forEach(entries -> all.putAll(entries.get()));
            return all;
        };
    }

    @Override
    public void onArrival(ArrivalListener listener) {
        arrivalListeners.add(listener);
    }

    @Override
    public void onConnectionClosed(Consumer<Connection> listener) {
        closeListeners.add(listener);
    }

    @Override
    public void observe(RemotingObserver next) {
        observer = observer.and(next);
    }

    @Override
    public void onRecover(Task task) {
        recoveries.add(task);
    }

    @Override
    public void onStart(Runnable task) {
        starts.add(task);
    }

    @Override
    public void onStop(StopStage stage, Consumer<StopReport> task) {
        stops.computeIfAbsent(stage, first -> new ArrayDeque<>()).push(task);
    }
}
