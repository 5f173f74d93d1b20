package io.pharos.broker.consume.lane;

import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.consume.pop.PopListener;
import io.pharos.broker.consume.pop.RequestModes;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.Pool;
import io.pharos.broker.core.feature.StopStage;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.state.group.GroupCheck;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.LagFacts;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lanes, which divide a consumer group's messages between it and its canaries. */
public final class LanesFeature implements Feature {
    private static final Duration STEP_PERIOD = Duration.ofMillis(100);
    private static final Duration COUNT_PERIOD = Duration.ofSeconds(5);

    private final FeatureContext context;
    private final StorageFeature storage;
    private final LaneQueues queues;

    private final LongPolls polls;
    private final Executor worker;
    private final LaneChecks checks;
    private final LaneRequests requests;

    private final LaneConsumers consumers;
    private final LaneBacklog backlog;
    private final LaneController controller;
    private final LaneReports reports;
    private final LaneCounts counts;
    private final AtomicBoolean isStepping = new AtomicBoolean();
    private final AtomicBoolean isCounting = new AtomicBoolean();

    /** After a failed startup, the groups may not be loaded. */
    private volatile boolean isStarted;

    /** {@code worker} waits for the disk and the replicas. */
    public LanesFeature(
            FeatureContext context,
            LaneQueues queues,
            Groups groups,
            LaneConsumers consumers,
            LaneCopies copies,
            RequestModes modes,
            LongPolls polls,
            Statistics statistics,
            Executor worker) {
        this.context = context;
        this.queues = queues;
        this.consumers = consumers;
        this.polls = polls;
        this.worker = worker;
        storage = copies.storage();
        LaneDirectory directory = new LaneDirectory(groups);
        LaneLog log = new LaneLog(storage, queues);
        backlog = new LaneBacklog(storage.store(), copies.owed(), queues, consumers);
        controller = new LaneController(log, directory, consumers, backlog, copies, context);
        LaneEndings endings = new LaneEndings(controller, log, directory, consumers, backlog, copies, modes);
        checks = new LaneChecks(log, copies.owed(), endings);
        requests = new LaneRequests(context.guard(), queues, controller, endings);
        counts = new LaneCounts(
                directory, statistics, context.config().get().configFolder().resolve("laneCounts"), context.clock());
        reports = new LaneReports(queues, directory, consumers, controller, copies.owed(), statistics, counts);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(queues.table());
        broker.masterService(controller);
        broker.job(controller.job());
        broker.extend(GroupCheck.class, checks);
        broker.extend(PopListener.class, consumers);
        broker.extend(LagFacts.Shares.class, backlog);
        RequestTable.Builder table = broker.requests(
                        RequestDescriptor.query(GetLanes.SPEC).onGroup(GetLanes::group))
                .on(
                        broker.pool(Pool.ADMIN),
                        GetLanes.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(GetLanes.encode(reports.rows(request.group())))));
        requests.intercept(table);
        broker.requests(RequestDescriptor.operator(CheckGroupDeletion.SPEC, Action.DELETE)
                        .onGroup(CheckGroupDeletion::group))
                .on(
                        broker.pool(Pool.ADMIN),
                        CheckGroupDeletion.SPEC,
                        Handler.answering((request, exchange) -> requests.checkDeletion(request)));
        broker.metrics(reports::register);
        Executor admin = broker.pool(Pool.ADMIN);
        broker.onStart(() -> {
            isStarted = true;
            context.timer().every(COUNT_PERIOD, () -> prepareCounts(admin));
            context.timer().every(STEP_PERIOD, this::tick);
        });
        broker.onStop(StopStage.RELEASE, report -> controller.stop());
        broker.onStop(StopStage.PERSIST, report -> {
            if (isStarted) {
                counts.save();
            }
        });
        broker.wayBack(
                queues.table()
                        .wayBack()
                        .checking(
                                GetWayBack.Kind.WAIT,
                                () -> WayBack.phrase("lane ", queues.table().unsettledLanes(), " is open"),
                                "; Apache RocketMQ would not hand its messages back, so run 'pharos go-back' before it takes over"));
    }

    private void tick() {
        queues.wakeWaiting(polls);
        if ((controller.hasLanes() || !counts.isEmpty()) && isStepping.compareAndSet(false, true)) {
            try {
                worker.execute(this::step);
            } catch (RejectedExecutionException stopping) {
                isStepping.set(false);
            }
        }
    }

    /** A scrape or a list then reads only the messages of the last few seconds, however large a backlog is. */
    private void prepareCounts(Executor pool) {
        if (controller.hasLanes() && isCounting.compareAndSet(false, true)) {
            try {
                // The report that needs an unreadable queue shows that failure.
                var unused = CompletableFuture.runAsync(reports::prepareCounts, pool)
                        .whenComplete((done, failure) -> isCounting.set(false));
            } catch (RejectedExecutionException busy) {
                isCounting.set(false);
            }
        }
    }

    private void step() {
        try {
            counts.maintain();
            controller.step();
        } finally {
            isStepping.set(false);
        }
    }
}
