package io.pharos.broker.storage.store;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.LiveSettings;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.config.TierKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.StopReport;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Stage;
import io.pharos.broker.core.role.Role;
import io.pharos.broker.core.schedule.WorkLoop;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.storage.takeover.ApacheTimers;
import io.pharos.broker.storage.takeover.LastServer;
import io.pharos.broker.storage.takeover.TakeoverCheck;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.message.ZstdLibrary;
import io.pharos.remoting.Exchange;
import io.pharos.store.ArrivalListener;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commit log with its queues, and what the other features build on it: the state log, the role and scheduled work. */
public final class StorageFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(StorageFeature.class);
    private static final int STOP_TIMEOUT_SECONDS = 10;
    private static final Duration SNAPSHOT_CHECK = Duration.ofMillis(200);
    private static final int CATCH_UP_MILLIS = 500;

    private final LiveConfig config;
    private final StoreRestore restore;
    private final Scheduler snapshots;
    private final Clock clock;
    private final MessageStore store;
    private final StateLog state;
    private final Role role = new Role();
    private final WorkLoop scheduler;
    private final LastServer lastServer;
    private final boolean isFromApache;
    private @Nullable CompletableFuture<Void> allApplied;

    /**
     * Opens the store, which keeps a second broker out of the directory.
     *
     * @param delaying runs a master's scheduled work
     * @param applying applies state records; closed with the state log
     * @throws IOException of one line that names what cannot be used, and the remedy
     */
    public StorageFeature(
            LiveConfig config,
            StoreRestore restore,
            ArrivalListener arrivals,
            Scheduler delaying,
            Scheduler snapshots,
            EventLoop applying,
            Clock clock)
            throws IOException {
        this.config = config;
        this.restore = restore;
        this.snapshots = snapshots;
        this.clock = clock;
        BrokerConfig start = config.get();
        TakeoverCheck.run(
                start.place(BrokerKeys.STORE_PATH_ROOT_DIR),
                start.place(BrokerKeys.STORE_PATH_COMMIT_LOG),
                ApacheTimers.slotMillis(start),
                start.get(BrokerKeys.FORCE_STORE_TAKEOVER),
                !start.get(ReplicationKeys.CONTROLLER_MODE)
                        && !start.get(BrokerKeys.BROKER_ROLE).equals("SLAVE"));
        lastServer = new LastServer(start.place(BrokerKeys.STORE_PATH_ROOT_DIR));
        isFromApache = lastServer.starting();
        if (isFromApache) {
            // Apache RocketMQ writes its run-time updates into the configuration file.
            config.store().adopt("", earlier -> true);
            start = config.get();
        }
        loadZstandard(start);
        restore.prepareLog(StoreSetup.of(start), clock);
        store = openStore(start, config.live(), arrivals, clock);
        state = new StateLog(store, start.configFolder().resolve("state"), FileOps.system(), applying, clock);
        scheduler = new WorkLoop(delaying, clock, state::applied);
    }

    /** The store needs the library for its tiered storage, and for the batches of producers that use this method. */
    private static void loadZstandard(BrokerConfig config) throws IOException {
        try {
            ZstdLibrary.load(config.place(BrokerKeys.STORE_PATH_ROOT_DIR));
        } catch (IllegalStateException unavailable) {
            if (TierKeys.isConfigured(config)) {
                throw new IOException(unavailable.getMessage(), unavailable);
            }
            LOG.warn(
                    "batches with Zstandard compression cannot be stored or unpacked reason=[{}]",
                    unavailable.getMessage());
        }
    }

    private static MessageStore openStore(BrokerConfig config, LiveSettings live, ArrivalListener arrivals, Clock clock)
            throws IOException {
        StoreSettings settings = StoreSetup.of(config);
        ReadLimits limits = StoreSetup.limits(config);
        if (config.get(ReplicationKeys.CONTROLLER_MODE)) {
            return MessageStore.openUnconfirmed(
                    settings, live.retention(), limits, StoreSetup.pageCacheBytes(config), clock, arrivals);
        }
        MessageStore store = MessageStore.open(
                settings, live.retention(), limits, StoreSetup.pageCacheBytes(config), clock, arrivals);
        if (config.get(BrokerKeys.BROKER_ROLE).equals("SLAVE")) {
            store.log().fence("this broker is a slave; send to the master of its group");
        }
        return store;
    }

    @Override
    public void contribute(Contributions broker) {
        broker.stage(
                Stage.ROLE,
                request -> request.servedBy() == RequestDescriptor.ServedBy.MASTER ? this::refuseOnSlave : null);
        broker.onConfigure(next -> {
            store.configure(StoreSetup.of(next), StoreSetup.limits(next), StoreSetup.pageCacheBytes(next));
            store.retain(config.live().retention());
        });
        broker.metrics(metrics -> new StoreMetrics(metrics, store, clock).register());
        broker.onRecover(() -> {
            // Last, so that scheduled work starts after the services that it calls.
            role.register(scheduler);
            state.start(isFromApache);
            restore.install(store, state);
        });
        broker.job(state.snapshots().job());
        broker.onStart(() -> snapshots.every(SNAPSHOT_CHECK, this::writeSnapshots));
        broker.onStop(StopStage.FINISH, this::closeState);
        broker.onStop(StopStage.PERSIST, report -> {
            store.close();
            if (!store.isClean()) {
                report.problem("the final flush failed or timed out, recovery runs at the next startup");
            }
        });
        broker.onStop(StopStage.CLOSE, report -> lastServer.stopped());
    }

    private CompletionStage<Reply> refuseOnSlave(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        store.fenced().ifPresent(refused -> {
            throw StoreResponses.of(refused);
        });
        return handler.get();
    }

    private void writeSnapshots() {
        state.snapshots().writeIfDue(Duration.ofMillis(config.get().get(BrokerKeys.FLUSH_CONSUMER_OFFSET_INTERVAL)));
    }

    private void closeState(StopReport report) {
        try {
            role.becomeSlave();
            state.close();
        } catch (IOException | UncheckedIOException failure) {
            report.snapshotsFailed(failure);
        }
    }

    /** Starts a master's work. The whole log must be confirmed. */
    public void becomeMaster() throws IOException {
        state.catchUp();
        try {
            role.becomeMaster();
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /** Waits briefly until a master's state includes the sends that it has acknowledged, for an operator's query. */
    public void catchUp() {
        if (role.isMaster()) {
            Boolean unused = state.applied()
                    .handle((done, failure) -> true)
                    .completeOnTimeout(false, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Runs each task after {@link #catchUp}. */
    public Executor afterCatchUp(Executor pool) {
        return task -> pool.execute(() -> {
            catchUp();
            task.run();
        });
    }

    /** At a master's stop: once the whole log is applied, stores progress in the form that Apache RocketMQ reads. */
    public void storeFinalProgress(String subject, Contributions.Task task) {
        try {
            if (allApplied == null) {
                allApplied = state.applied().orTimeout(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            allApplied.join();
            task.run();
        } catch (IOException | RuntimeException failure) {
            LOG.warn(
                    "progress not stored for Apache RocketMQ, which may repeat {} reason=[{}]",
                    subject,
                    failure.toString());
        }
    }

    /** One line for each job of the store, and each scheduled work, whose last run has failed. */
    public List<String> failingJobs() {
        return Stream.concat(store.failingJobs().stream(), scheduler.failingJobs().stream())
                .toList();
    }

    /** The length of a slot in Apache RocketMQ's timer files of this store. */
    public long apacheTimerSlotMillis() {
        return ApacheTimers.slotMillis(config.get());
    }

    /** Whether Apache RocketMQ had the store before this start. */
    public boolean isFromApache() {
        return isFromApache;
    }

    /** Ends the takeover of such a store. */
    public void takenOver() throws IOException {
        state.snapshots().write();
        lastServer.takenOver();
    }

    public MessageStore store() {
        return store;
    }

    public StateLog state() {
        return state;
    }

    public Role role() {
        return role;
    }

    /** Runs while the broker is a master. */
    public WorkLoop scheduler() {
        return scheduler;
    }
}
