package io.pharos.broker.lane.internal.feature;

import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.feature.internal.Pool;
import io.pharos.broker.feature.internal.StopReport;
import io.pharos.broker.feature.internal.StopStage;
import io.pharos.broker.group.internal.GroupCheck;
import io.pharos.broker.lane.internal.LaneBacklog;
import io.pharos.broker.lane.internal.LaneChecks;
import io.pharos.broker.lane.internal.LaneConsumers;
import io.pharos.broker.lane.internal.LaneContext;
import io.pharos.broker.lane.internal.LaneController;
import io.pharos.broker.lane.internal.LaneDirectory;
import io.pharos.broker.lane.internal.LaneReports;
import io.pharos.broker.lane.internal.LaneRequests;
import io.pharos.broker.offset.internal.GroupLag;
import io.pharos.broker.offset.internal.LagFacts;
import io.pharos.broker.pop.internal.PopListener;
import io.pharos.broker.queue.internal.LongPolls;
import io.pharos.broker.request.internal.RequestDescriptor;
import io.pharos.broker.stats.Statistics;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Lanes, which divide a consumer group's messages between it and its canaries. */
public final class LanesFeature implements Feature {
    private static final Duration STEP_PERIOD = Duration.ofMillis(100);

    private final LaneContext context;
    private final LongPolls polls;
    private final Executor worker;
    private final LaneDirectory directory;
    private final LaneConsumers consumers;
    private final LaneBacklog backlog;
    private final LaneController controller;
    private final LaneReports reports;
    private final AtomicBoolean isStepping = new AtomicBoolean();

    /** {@code worker} waits for the disk and the replicas. */
    public LanesFeature(LaneContext context, LongPolls polls, GroupLag lag, Statistics statistics, Executor worker) {
        this.context = context;
        this.polls = polls;
        this.worker = worker;
        directory = new LaneDirectory(context.groups());
        consumers = new LaneConsumers(context);
        backlog = new LaneBacklog(context, consumers);
        controller = new LaneController(context, directory, consumers, backlog);
        reports = new LaneReports(context, directory, consumers, controller, lag, statistics);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.state(context.queues().table());
        broker.masterService(controller);
        broker.job(controller.job());
        broker.extend(GroupCheck.class, new LaneChecks(context, directory));
        broker.extend(PopListener.class, consumers);
        broker.extend(LagFacts.Shares.class, backlog);
        RequestTable.Builder table = broker.requests(
                        RequestDescriptor.query(GetLanes.SPEC).onGroup(GetLanes::group))
                .on(
                        broker.pool(Pool.ADMIN),
                        GetLanes.SPEC,
                        Handler.answering(
                                (request, exchange) -> Reply.ok(GetLanes.encode(reports.rows(request.group())))));
        new LaneRequests(context, controller).intercept(table);
        broker.metrics(reports::register);
        broker.onStart(() -> context.broker().timer().every(STEP_PERIOD, this::tick));
        broker.onStop(StopStage.RELEASE, report -> controller.stop());
        broker.onStop(StopStage.FINISH, this::reportOpenLanes);
    }

    private void tick() {
        context.queues().wakeWaiting(polls);
        if (controller.hasLanes() && isStepping.compareAndSet(false, true)) {
            try {
                worker.execute(this::step);
            } catch (RejectedExecutionException stopping) {
                isStepping.set(false);
            }
        }
    }

    private void step() {
        try {
            controller.step();
        } finally {
            isStepping.set(false);
        }
    }

    /** To Apache RocketMQ, a lane is an ordinary group, which hands nothing back. */
    private void reportOpenLanes(StopReport report) {
        List<String> lanes =
                context.storage().role().isMaster() ? context.queues().table().unsettledLanes() : List.of();
        if (!lanes.isEmpty()) {
            report.problem(
                    "lane " + lanes.get(0) + (lanes.size() > 1 ? " and " + (lanes.size() - 1) + " more are" : " is")
                            + " open; Apache RocketMQ would not hand its messages back, so delete the lanes before it takes over");
        }
    }
}
