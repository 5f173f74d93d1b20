package io.pharos.broker.core.feature;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.SendStages;
import io.pharos.broker.core.metrics.BrokerMetrics;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.role.MasterService;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Gate;
import io.pharos.remoting.Interceptor;
import io.pharos.remoting.RemotingObserver;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.config.ConfigKey;
import io.pharos.store.ArrivalListener;
import java.io.IOException;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a {@link Feature} adds to a broker. Callbacks run in the order of the features, and those of a stop in reverse. */
public interface Contributions {
    /** Work that may fail. */
    @FunctionalInterface
    interface Task {
        void run() throws IOException;
    }

    /** Describes requests, and returns the table for their handlers. A broker with an undescribed handler does not start. */
    RequestTable.Builder requests(RequestDescriptor<?>... descriptors);

    /** Adds a step to a stage of the pipeline, for the requests for which the function returns one. */
    void stage(Stage stage, Function<RequestDescriptor<?>, @Nullable Interceptor> steps);

    /** Adds authentication to the gate of each request's plane. */
    void authentication(BiFunction<RequestDescriptor<?>, @Nullable Gate, @Nullable Gate> gates);

    /** Serves requests through the finished pipeline. Usable once the state is restored. */
    Supplier<RequestDispatcher> dispatcher();

    /** Adds a stage to the sends that it declares to concern it. */
    void sendStage(SendStage stage);

    /** The stages of all features. Complete once the state is restored. */
    SendStages sendStages();

    /**
     * Declares configuration keys. They get their values from the file, the flags and run-time updates, like all others.
     * Read them after this call, not in the feature's constructor. Their names must not look like those of secrets.
     *
     * @throws IllegalArgumentException if a name is in use, or a configured value is invalid
     */
    void keys(ConfigKey<?>... keys);

    /** Lets later features {@link #extend} this one. */
    void extensionPoint(ExtensionPoint<?> point);

    /**
     * Adds to an earlier feature, for example an attribute to the topics.
     *
     * @throws IllegalStateException if no earlier feature has an extension point of the type
     */
    <T> void extend(Class<T> type, T extension);

    /** The bounded pool for a kind of blocking work. */
    WorkerPool pool(Pool pool);

    /** Adds state that every replica derives from the log. */
    void state(StateComponent component);

    /** Declares the way back for state that has no component, or replaces a component's declaration by one with checks. */
    void wayBack(WayBack declaration);

    /** Adds work that runs only while the broker is the master. */
    void masterService(MasterService service);

    /** Is called with the new configuration after each run-time update. */
    void onConfigure(Consumer<BrokerConfig> listener);

    /** Registers metrics, once the port is open. */
    void metrics(Consumer<BrokerMetrics> registration);

    /** Shows the failures of a job that catches them. What a periodic task or scheduled work throws is shown anyway. */
    void job(BackgroundJob job);

    /** Adds entries to the broker's runtime info. Later features are called first, on a thread that may block. */
    void runtimeInfo(Supplier<Map<String, String>> entries);

    /** All entries of {@link #runtimeInfo}. */
    Supplier<Map<String, String>> collectedRuntimeInfo();

    /** Adds a listener for messages that have become readable. */
    void onArrival(ArrivalListener listener);

    void onConnectionClosed(Consumer<Connection> listener);

    void observe(RemotingObserver observer);

    /** Runs before the port opens. The first such task restores the state. */
    void onRecover(Task task);

    /** Runs once the port is open. */
    void onStart(Runnable task);

    void onStop(StopStage stage, Consumer<StopReport> task);
}
