package io.pharos.broker.lane.internal;

import static java.util.Objects.requireNonNull;

import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.lane.internal.LaneTable.GroupInTopic;
import io.pharos.broker.lane.internal.Period.Phase;
import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.memory.internal.MemoryBudget;
import io.pharos.broker.pop.internal.GroupQueue;
import io.pharos.broker.role.internal.MasterService;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes lanes on the master, and drives their hand-backs. Thread-safe; only start and stop do not block. */
public final class LaneController implements MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(LaneController.class);
    private static final int RETAINED_PER_ENTRY = 300;

    /** A lane whose rule changes more often closes, and opens again. */
    private static final int MAX_RULES = 256;

    private static final int MAX_ACTIVE_PERIODS = 256;
    private static final Duration HOUSEKEEPING_PERIOD = Duration.ofSeconds(5);

    /** Shorter than the timeout of the tools. */
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration DELETION_PAUSE = Duration.ofMillis(20);

    private final LaneContext context;
    private final LaneDirectory directory;
    private final LaneConsumers consumers;
    private final LaneBacklog backlog;
    private final LaneTable table;
    private final LaneGates gates;
    private final HandBacks handBacks;
    private final LaneCopies copies;
    private final MemoryAccount memory;
    private final BackgroundJob job = new BackgroundJob("lanes");
    private final AtomicBoolean isNewMaster = new AtomicBoolean();
    private volatile boolean isMaster;

    // Guarded by this.
    private final Map<GroupInTopic, Long> runningNanos = new HashMap<>();
    private long housekeepingNanos;

    public LaneController(LaneContext context, LaneDirectory directory, LaneConsumers consumers, LaneBacklog backlog) {
        this.context = context;
        this.directory = directory;
        this.consumers = consumers;
        this.backlog = backlog;
        table = context.table();
        gates = context.queues().gates();
        handBacks = new HandBacks(context, consumers, backlog);
        copies = new LaneCopies(context);
        memory = context.broker()
                .memory()
                .open("lanes", MemoryBudget.Kind.STORED, RETAINED_PER_ENTRY)
                .countBy(table::entries);
        context.queues().onRead(consumers::read);
    }

    @Override
    public void start() {
        isNewMaster.set(true);
        isMaster = true;
    }

    @Override
    public void stop() {
        isMaster = false;
        job.succeeded();
    }

    public BackgroundJob job() {
        return job;
    }

    /** Whether {@link #step} has anything to check. */
    public boolean hasLanes() {
        return !table.isEmpty() || gates.hasChanges() || !directory.all().isEmpty();
    }

    /** Checks every lane once. One that fails does not delay the others. */
    public synchronized void step() {
        if (!isMaster) {
            gates.clear();
            return;
        }
        SortedMap<String, LaneSettings> lanes = directory.all();
        boolean isHousekeeping = context.nowNanos() - housekeepingNanos >= HOUSEKEEPING_PERIOD.toNanos();
        housekeepingNanos = isHousekeeping ? context.nowNanos() : housekeepingNanos;
        List<Contributions.Task> tasks = new ArrayList<>();
        lanes.forEach((lane, settings) -> tasks.add(() -> steer(lane, settings, isHousekeeping)));
        table.all().forEach(owners -> tasks.add(() -> advance(owners.base(), owners.topic(), isHousekeeping)));
        tasks.add(this::measureProgress);
        boolean hasSucceeded = true;
        for (Contributions.Task task : tasks) {
            hasSucceeded &= !isMaster || tryRun(task);
        }
        if (hasSucceeded) {
            job.succeeded();
        }
        handBacks.cleanUp();
        consumers.forgetAllBut(lanes.keySet());
        runningNanos
                .keySet()
                .removeIf(key -> !context.ownersFor(key.group(), key.topic()).isOpen(key.group()));
    }

    private boolean tryRun(Contributions.Task task) {
        try {
            catchUp();
            task.run();
            return true;
        } catch (IOException | RuntimeException failure) {
            if (isMaster && job.failed(failure)) {
                LOG.warn("lanes not updated, will retry reason=[{}]", failure.toString());
            }
            return false;
        }
    }

    /** No decision may rest on the table while the outcome of an earlier record is unknown. */
    private void catchUp() throws IOException {
        if (isNewMaster.getAndSet(false)) {
            runningNanos.clear();
            handBacks.clear();
            gates.clear();
            housekeepingNanos = context.nowNanos();
        }
        if (gates.hasChanges()) {
            LaneContext.join(context.storage().state().applied());
            gates.endChanges();
        }
    }

    /** Why a lane cannot open although it may have consumers; null if it can. */
    GetLanes.@Nullable Problem obstacle(String lane, LaneSettings settings) {
        GroupConfig base = context.groups().find(settings.base());
        if (base == null) {
            return new GetLanes.Problem(
                    "its base group " + settings.base() + " does not exist", "create that group, or delete the lane");
        }
        String conflict = new LaneChecks(context, directory).conflictOfBase(base, settings);
        if (conflict != null) {
            return new GetLanes.Problem(conflict, "change one of the two groups");
        }
        return consumers.broadcasts(lane) || consumers.broadcasts(settings.base())
                ? new GetLanes.Problem(
                        "it or its base group has broadcasting consumers, each of which must get every message",
                        "use clustering consumers, or delete the lane")
                : null;
    }

    private void steer(String lane, LaneSettings settings, boolean isHousekeeping) throws IOException {
        Set<String> running = consumers.takeRunningTopics(lane);
        running.forEach(topic -> runningNanos.put(new GroupInTopic(lane, topic), context.nowNanos()));
        boolean mayBeOpen = !settings.closed() && obstacle(lane, settings) == null;
        Set<String> topics = new TreeSet<>(running);
        topics.addAll(context.offsets().topicsOf(lane));
        table.unsettled(lane).forEach(owners -> topics.add(owners.topic()));
        topics.removeIf(topic -> topic.startsWith(Names.RETRY));
        for (String topic : topics) {
            Ownership owners = table.of(settings.base(), topic);
            Period period = owners.unsettled(lane);
            if (period != null) {
                if (period.phase() == Phase.OPEN) {
                    update(owners, period, settings, mayBeOpen);
                }
            } else if (mayBeOpen && running.contains(topic)) {
                open(owners, lane, settings);
            } else if (isHousekeeping) {
                handBacks.skipAll(lane, topic);
            }
        }
        if (context.groups().contains(settings.base())) {
            // The plain retry topic serves all topics of the lane.
            boolean keepsPlainRetries = !table.unsettled(lane).isEmpty();
            topics.removeIf(topic -> table.of(settings.base(), topic).unsettled(lane) != null);
            copies.moveRetries(
                    copies.retryQueues(lane, topics).stream()
                            .filter(queue ->
                                    !keepsPlainRetries || !queue.topic().equals(Names.RETRY + lane))
                            .toList(),
                    settings.base());
        }
    }

    private LaneRule ruleOf(String lane, LaneSettings settings, String topic, boolean wasOrdered) {
        return LaneRule.of(
                settings,
                directory.firstBucket(lane, settings.base()),
                wasOrdered || consumers.isOrdered(lane, topic) || consumers.isOrdered(settings.base(), topic));
    }

    private void open(Ownership owners, String lane, LaneSettings settings) throws IOException {
        if (owners.active().count() >= MAX_ACTIVE_PERIODS) {
            throw new IOException("lane " + lane + " not opened: group " + owners.base() + " lags behind "
                    + MAX_ACTIVE_PERIODS + " openings of its lanes; let it consume topic " + owners.topic());
        }
        memory.require(2, ResponseCode.SYSTEM_ERROR, "lane " + lane + " not opened");
        // With offsets, the lane's consumers start before its first message, wherever they would start otherwise.
        handBacks.skipAll(lane, owners.topic());
        context.offsets().note();
        context.record(owners, Period.opening(lane, ruleOf(lane, settings, owners.topic(), false)));
        LOG.info(
                "lane opened group=[{}] base=[{}] topic=[{}] rule=[{}]",
                lane,
                owners.base(),
                owners.topic(),
                settings.rule());
    }

    private void update(Ownership owners, Period period, LaneSettings settings, boolean mayBeOpen) throws IOException {
        String lane = period.lane();
        long idleNanos = context.nowNanos()
                - runningNanos.computeIfAbsent(new GroupInTopic(lane, owners.topic()), key -> context.nowNanos());
        LaneRule rule = ruleOf(lane, settings, owners.topic(), period.lastRule().ordered());
        if (!mayBeOpen) {
            close(owners, period, settings.closed() ? "by an operator" : "see pharos doctor");
        } else if (idleNanos > TimeUnit.SECONDS.toNanos(settings.idleSeconds())
                && !consumers.isBusy(lane, owners.topic())) {
            close(owners, period, "no running consumer");
        } else if (period.rules().size() >= MAX_RULES) {
            close(owners, period, "too many changes of its rule");
        } else if (!rule.equals(period.lastRule().from(Period.THIS_RECORD))) {
            context.record(owners, period.with(rule));
        }
    }

    private void close(Ownership owners, Period period, String reason) throws IOException {
        context.record(owners, period.closing());
        LOG.info(
                "lane closed group=[{}] base=[{}] topic=[{}] reason=[{}]",
                period.lane(),
                owners.base(),
                owners.topic(),
                reason);
    }

    private void advance(String base, String topic, boolean isHousekeeping) throws IOException {
        for (Period period : table.of(base, topic).active().toList()) {
            Ownership owners = table.of(base, topic);
            if (period.phase() == Phase.OPEN) {
                if (!context.queues().baseOf(period.lane()).equals(base)) {
                    close(owners, period, "it is no longer a lane");
                }
            } else if (period.isUnsettled()) {
                handBacks.advance(owners, period, false);
            } else if (isHousekeeping && handBacks.hasBasePassed(owners, period)) {
                context.record(owners, period.in(Phase.RETIRED));
            }
        }
        Ownership owners = table.of(base, topic);
        if (!context.groups().contains(base) && owners.active().noneMatch(Period::isUnsettled)) {
            LaneContext.join(context.storage().state().commit(table, LaneTable.forget(owners)));
        }
    }

    private void measureProgress() throws IOException {
        gates.forgetProgress(table);
        for (GroupQueue queue : gates.takeAwaited()) {
            Ownership owners = context.ownersFor(queue.group(), queue.topic());
            gates.finished(queue, owners, backlog.finishedInLog(owners, queue));
        }
    }

    /** Runs an operator's reset of a base group. From its target on, the group then also gets the messages of closed lanes. */
    synchronized CompletionStage<Reply> reset(String base, String topic, Supplier<CompletionStage<Reply>> reset)
            throws IOException {
        catchUp();
        // No consumer may follow the reset while the messages are still hidden.
        gates.beginChange(table.of(base, topic), 0);
        CompletableFuture<Reply> reply = reset.get().toCompletableFuture();
        if (reply.join().code() == ResponseCode.SUCCESS) {
            for (Period period : table.of(base, topic).active().toList()) {
                boolean isRewinding = period.phase() == Phase.HANDING_BACK
                        && !period.handBack().byCopy();
                if (isRewinding || period.phase() == Phase.SETTLED) {
                    LaneContext.join(context.storage()
                            .state()
                            .commit(
                                    table,
                                    LaneTable.put(
                                            table.of(base, topic),
                                            isRewinding
                                                    ? period.in(Phase.CLOSED, Period.HandBack.NONE)
                                                    : period.in(Phase.RETIRED))));
                }
            }
        }
        gates.endChanges();
        return reply;
    }

    /** Runs the deletion of some lanes, once their base groups have everything that they have not finished. */
    synchronized CompletionStage<Reply> delete(List<String> lanes, Supplier<CompletionStage<Reply>> deletion)
            throws IOException {
        catchUp();
        for (String lane : lanes) {
            if (consumers.isConnected(lane)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "lane [" + lane
                                + "] not deleted: its consumers are running, and would receive every message as an ordinary group; stop them first");
            }
        }
        for (String lane : lanes) {
            handBackNow(lane);
        }
        for (String lane : lanes) {
            String base = context.queues().baseOf(lane);
            if (!base.equals(lane) && context.groups().contains(base)) {
                copies.moveAllRetries(lane, base);
            }
        }
        return deletion.get();
    }

    private void handBackNow(String lane) throws IOException {
        long deadline = context.nowNanos() + DELETION_TIMEOUT.toNanos();
        for (List<Ownership> left = table.unsettled(lane); !left.isEmpty(); left = table.unsettled(lane)) {
            if (context.nowNanos() - deadline > 0) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_BUSY,
                        "lane [" + lane
                                + "] not deleted: it is still handing its messages back; run 'pharos group close "
                                + lane + "', and delete it again");
            }
            for (Ownership owners : left) {
                Period period = requireNonNull(owners.unsettled(lane));
                if (period.phase() == Phase.OPEN) {
                    close(owners, period, "it is being deleted");
                } else {
                    handBacks.advance(owners, period, true);
                }
            }
            LockSupport.parkNanos(DELETION_PAUSE.toNanos());
        }
        handBacks.cleanUp();
    }
}
