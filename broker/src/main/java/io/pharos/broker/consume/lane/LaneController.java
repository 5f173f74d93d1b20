package io.pharos.broker.consume.lane;

import io.pharos.base.Clock;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.consume.lane.LaneTable.GroupInTopic;
import io.pharos.broker.consume.lane.Period.Phase;
import io.pharos.broker.consume.owed.OwedMessages;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.role.MasterService;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetLanes;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.options.GroupDraft;
import io.pharos.protocol.internal.options.Option;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes lanes on the master, and drives their hand-backs. Thread-safe; only start and stop do not block. */
final class LaneController implements MasterService {
    private static final Logger LOG = LoggerFactory.getLogger(LaneController.class);
    private static final int RETAINED_PER_ENTRY = 300;

    /** A lane whose rule changes more often closes, and opens again. */
    private static final int MAX_RULES = 256;

    private static final int MAX_ACTIVE_PERIODS = 256;
    private static final Duration HOUSEKEEPING_PERIOD = Duration.ofSeconds(5);

    /** How long a lane stays closed for a request that has to be repeated. */
    private static final Duration CLOSING_MEMORY = Duration.ofMinutes(2);

    private final Clock clock;
    private final LaneLog log;
    private final LaneQueues queues;
    private final OwedMessages owed;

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
    private final Map<String, Long> closingNanos = new HashMap<>();
    private long housekeepingNanos;

    LaneController(
            LaneLog log,
            LaneDirectory directory,
            LaneConsumers consumers,
            LaneBacklog backlog,
            LaneCopies copies,
            FeatureContext broker) {
        this.log = log;
        this.directory = directory;
        this.consumers = consumers;
        this.backlog = backlog;
        this.copies = copies;
        clock = broker.clock();
        queues = log.queues();
        owed = copies.owed();
        table = queues.table();
        gates = queues.gates();
        handBacks = new HandBacks(log, consumers, backlog, copies, clock);
        memory = broker.memory()
                .open("lanes", MemoryBudget.Kind.STORED, RETAINED_PER_ENTRY)
                .countBy(table::entries);
        queues.onRead(consumers::read);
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

    BackgroundJob job() {
        return job;
    }

    /** Whether {@link #step} has anything to check. */
    boolean hasLanes() {
        return !table.isEmpty() || gates.hasChanges() || !directory.all().isEmpty();
    }

    /** Checks every lane once. One that fails does not delay the others. */
    synchronized void step() {
        if (!isMaster) {
            gates.clear();
            return;
        }
        SortedMap<String, LaneSettings> lanes = directory.all();
        boolean isHousekeeping = clock.monotonicNanos() - housekeepingNanos >= HOUSEKEEPING_PERIOD.toNanos();
        housekeepingNanos = isHousekeeping ? clock.monotonicNanos() : housekeepingNanos;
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
        handBacks.endStep();
        closingNanos.values().removeIf(since -> clock.monotonicNanos() - since > CLOSING_MEMORY.toNanos());
        consumers.forgetAllBut(lanes.keySet());
        runningNanos
                .keySet()
                .removeIf(key -> !queues.ownersFor(key.group(), key.topic()).isOpen(key.group()));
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

    private void catchUp() throws IOException {
        if (isNewMaster.getAndSet(false)) {
            runningNanos.clear();
            handBacks.clear();
            gates.clear();
            housekeepingNanos = clock.monotonicNanos();
        }
        log.catchUp();
    }

    /** Why a lane cannot open although it may have consumers; null if it can. */
    GetLanes.@Nullable Problem obstacle(String lane, LaneSettings settings) {
        GroupConfig base = directory.groups().find(settings.base());
        if (base == null) {
            return new GetLanes.Problem(
                    "its base group " + settings.base() + " does not exist",
                    "create that group, delete the lane, or run 'pharos group promote " + lane + "'");
        }
        String conflict = GroupDraft.problemOfBase(base, settings, directory.groups()::isSystem)
                .orElse(null);
        if (conflict != null) {
            return new GetLanes.Problem(conflict, "change one of the two groups");
        }
        return consumers.broadcasts(lane) || consumers.broadcasts(settings.base())
                ? Conflict.between(Option.of(settings), Option.BROADCASTING)
                        .map(found -> new GetLanes.Problem(found.problem(), found.remedy()))
                        .orElse(null)
                : null;
    }

    private void steer(String lane, LaneSettings settings, boolean isHousekeeping) throws IOException {
        Set<String> running = consumers.takeRunningTopics(lane);
        running.forEach(topic -> runningNanos.put(new GroupInTopic(lane, topic), clock.monotonicNanos()));
        boolean hasBase = directory.groups().contains(settings.base());
        boolean mayBeOpen = !isClosed(lane, settings) && obstacle(lane, settings) == null;
        Set<String> topics = new TreeSet<>(running);
        topics.addAll(owed.topicsOf(lane));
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
            } else if (isHousekeeping && hasBase) {
                copies.offsets().skipAll(lane, topic);
            }
        }
        // A lane that is open in any topic reads all of its retries itself, except those of a topic that it no longer
        // pops.
        if (hasBase) {
            copies.moveDueRetries(
                    lane,
                    table.unsettled(lane).isEmpty()
                            ? owed.retryTopics().of(lane)
                            : topics.stream()
                                    .filter(topic ->
                                            table.of(settings.base(), topic).unsettled(lane) == null)
                                    .flatMap(topic -> owed.retryTopics().ofPops(lane, topic).stream())
                                    .toList(),
                    settings.base());
        }
    }

    private boolean isClosed(String lane, LaneSettings settings) {
        return settings.closed() || closingNanos.containsKey(lane);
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
        copies.offsets().skipAll(lane, owners.topic());
        log.record(owners, Period.opening(lane, ruleOf(lane, settings, owners.topic(), false)));
        LOG.info(
                "lane opened group=[{}] base=[{}] topic=[{}] rule=[{}]",
                lane,
                owners.base(),
                owners.topic(),
                settings.rule());
    }

    private void update(Ownership owners, Period period, LaneSettings settings, boolean mayBeOpen) throws IOException {
        String lane = period.lane();
        long idleNanos = clock.monotonicNanos()
                - runningNanos.computeIfAbsent(new GroupInTopic(lane, owners.topic()), key -> clock.monotonicNanos());
        LaneRule rule = ruleOf(lane, settings, owners.topic(), period.lastRule().ordered());
        if (!mayBeOpen) {
            close(owners, period, isClosed(lane, settings) ? "by an operator" : "see pharos doctor");
        } else if (idleNanos > TimeUnit.SECONDS.toNanos(settings.idleSeconds())
                && !consumers.isBusy(lane, owners.topic())) {
            close(owners, period, "no running consumer");
        } else if (period.rules().size() >= MAX_RULES) {
            close(owners, period, "too many changes of its rule");
        } else if (!rule.equals(period.lastRule().from(Period.THIS_RECORD))) {
            log.record(owners, period.with(rule));
        }
    }

    private void close(Ownership owners, Period period, String reason) throws IOException {
        log.record(owners, period.closing());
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
                if (!queues.baseOf(period.lane()).equals(base)) {
                    close(owners, period, "it is no longer a lane");
                }
            } else if (period.isUnsettled()) {
                handBacks.advance(owners, period);
            } else if (isHousekeeping && handBacks.hasBasePassed(owners, period)) {
                log.record(owners, period.in(Phase.RETIRED));
            }
        }
        Ownership owners = table.of(base, topic);
        if (!directory.groups().contains(base) && owners.active().noneMatch(Period::isUnsettled)) {
            log.forget(owners);
        }
    }

    private void measureProgress() throws IOException {
        gates.forgetProgress(table);
        for (GroupQueue queue : gates.takeAwaited()) {
            Ownership owners = queues.ownersFor(queue.group(), queue.topic());
            gates.finished(queue, owners, backlog.finishedInLog(owners, queue));
        }
    }

    /** Runs an operator's reset of a base group. From its target on, the group then also gets the messages of closed lanes. */
    synchronized CompletionStage<Reply> reset(String base, String topic, Supplier<CompletionStage<Reply>> reset)
            throws IOException {
        catchUp();
        // No consumer may follow the reset while the messages are still hidden.
        return gates.whileUndecided(List.of(table.of(base, topic)), 0, () -> {
            CompletableFuture<Reply> reply = reset.get().toCompletableFuture();
            if (reply.join().code() == ResponseCode.SUCCESS) {
                unhide(table.of(base, topic));
            }
            return reply;
        });
    }

    private void unhide(Ownership owners) throws IOException {
        for (Period period : owners.active().toList()) {
            if (period.phase() == Phase.SETTLED) {
                log.record(owners, period.in(Phase.RETIRED));
            } else if (period.phase() == Phase.HANDING_BACK
                    && !period.handBack().byCopy()) {
                log.record(owners, period.in(Phase.CLOSED, Period.HandBack.NONE));
            }
        }
    }

    /** Takes a step toward closing some lanes. Once they have handed their messages back, it runs the work before they can open again. */
    synchronized <T> Optional<T> closeAndRun(Collection<String> lanes, LaneLog.Work<T> work) throws IOException {
        lanes.forEach(lane -> closingNanos.put(lane, clock.monotonicNanos()));
        step();
        catchUp();
        if (lanes.stream().anyMatch(lane -> !table.unsettled(lane).isEmpty())) {
            return Optional.empty();
        }
        lanes.forEach(closingNanos::remove);
        return Optional.of(work.run());
    }
}
