package io.pharos.broker.admin.handler;

import static io.pharos.broker.core.request.RequestDescriptor.query;
import static java.util.Objects.requireNonNullElseGet;

import io.pharos.broker.admin.handler.ProgressTracker.Mode;
import io.pharos.broker.admin.handler.ProgressTracker.Symptom;
import io.pharos.broker.client.session.ConsumerGroup;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.Overlap;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.OwnerCounts;
import io.pharos.broker.core.memory.Owners;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.role.Role;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.GetGroupLag.Queue;
import io.pharos.protocol.internal.group.GetStalls;
import io.pharos.protocol.internal.group.GetStalls.Stall;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.options.Conflict;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the running consumers that make no progress while they are owed messages. A master scans them on one thread. */
public final class StallsFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(StallsFeature.class);
    private static final int SCANS_PER_TIMEOUT = 4;
    private static final int MAX_STALLS_PER_GROUP = 20;

    /** Heartbeats can name millions of queues. A tracked queue takes about 100 bytes. */
    private static final int HEAP_PER_QUEUE = 2_048;

    private static final int MIN_QUEUES = 50_000;

    private final FeatureContext context;
    private final Role role;
    private final RepairFeature repairs;
    private final MessageSkips skips;
    private final Duration timeout;
    private final StallTexts texts;
    private final IgnoredRedirects redirects;
    private final EarlierRetries earlier;

    private Map<GroupTopic, ProgressTracker> trackers = Map.of();
    private volatile Map<String, List<Stall>> found = Map.of();

    private volatile Scan latest;

    /** When the scans last found that this broker was no master, or else when it started. */
    private long notMasterNanos;

    private record GroupTopic(String group, String topic) {}

    /** It looks at groups as the repairs do, so that it names the message that a skip would take. */
    public StallsFeature(FeatureContext context, Role role, RepairFeature repairs, EarlierRetries earlier) {
        this.earlier = earlier;
        this.context = context;
        this.role = role;
        this.repairs = repairs;
        skips = repairs.skips();
        timeout = Duration.ofSeconds(context.config().get().get(BrokerKeys.STUCK_QUEUE_SECONDS));
        texts = new StallTexts(context.config().get().identity().name());
        redirects = new IgnoredRedirects(context.clock(), timeout);
        latest = new Scan();
        notMasterNanos = latest.now;
        context.memory().report(limitOf(() -> latest));
    }

    private TableLimit limitOf(Supplier<Scan> scan) {
        return new TableLimit(
                new TableLimit.Description(
                        "progress_queues",
                        "queues that it checks for stalled consumers",
                        "raise PHAROS_HEAP; further queues are not checked"),
                () -> Math.max(MIN_QUEUES, context.memory().heapBytes() / HEAP_PER_QUEUE),
                () -> scan.get().queues,
                "group",
                Owners.of(
                        () -> scan.get().byGroup.names(),
                        group -> scan.get().byGroup.usedBy(group)));
    }

    @Override
    public void contribute(Contributions broker) {
        RequestTable.Builder table = broker.requests(query(GetStalls.SPEC).onGroup(GetStalls::group))
                .onEventLoop(
                        GetStalls.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(GetStalls.encode(
                                isPaused(request.group())
                                        ? List.of()
                                        : found.getOrDefault(request.group(), List.of())))));
        broker.extend(GroupList.Stalls.class, group -> found.containsKey(group));
        broker.metrics(metrics -> metrics.gauge(
                "pharos_stalled_queues",
                "Queues in which a group's running consumers make no progress.",
                () -> latest.stalled));
        if (!timeout.isZero()) {
            table.intercept(PullMessage.SPEC.code(), redirects).intercept(PullMessage.LITE.code(), redirects);
            broker.onStart(() -> context.background().every(timeout.dividedBy(SCANS_PER_TIMEOUT), this::scan));
        }
    }

    private boolean isPaused(String group) {
        return GroupPause.appliesTo(group, repairs.groups()::find);
    }

    private void scan() {
        Scan scan = new Scan();
        redirects.scan().forEach(ignored -> scan.add(ignored.queue().group(), texts.ignoredRedirect(ignored)));
        if (role.isMaster()) {
            repairs.pops().service().publishOffsets();
            scan.checkOverlaps(repairs.pops().service().handover().overlaps());
            Map<String, Set<String>> popped = repairs.pops().service().reports().activeTopics();
            Map<String, ConsumerGroup> online = repairs.clients().registry().groups();
            online.values().forEach(scan::check);
            // Pop consumers send no heartbeats here, unless their gRPC calls enter through this master.
            popped.keySet().removeAll(online.keySet());
            popped.forEach((group, topics) -> topics.forEach(topic -> scan.tryCheck(group, topic, true, true)));
        } else {
            notMasterNanos = scan.now;
        }
        trackers = scan.lagging;
        found = scan.stalls;
        latest = scan;
        if (scan.isIncomplete && context.logLimiter().allows()) {
            LOG.warn("too many queues, the scan for stalled consumers is incomplete checked=[{}]", scan.queues);
        }
    }

    private final class Scan {
        private final long now = context.clock().monotonicNanos();
        private final Map<GroupTopic, ProgressTracker> lagging = new HashMap<>();
        private final Map<String, List<Stall>> stalls = new HashMap<>();
        private final OwnerCounts byGroup = new OwnerCounts();
        private final TableLimit capacity = limitOf(() -> this);

        /** Since when consumers of one way have waited for each queue. */
        private final Map<GroupQueue, Long> overlapNanos = new HashMap<>();

        /** The queues that only invisible messages keep from pull consumers. */
        private final Set<GroupQueue> abandoned = new HashSet<>();

        /** The groups with a stalled queue. */
        private final Set<String> reported = new HashSet<>();

        /** The findings, without the overlaps in which the holder still reads. */
        private int stalled;

        private int queues;
        private boolean isIncomplete;

        /** Reports an overlap at its third scan. The queues of one running holder share a finding. */
        private void checkOverlaps(List<Overlap> overlaps) {
            Map<Object, List<Overlap>> byHolder = new LinkedHashMap<>();
            overlaps.stream()
                    .filter(overlap -> !isPaused(overlap.queue().group()))
                    .sorted(Comparator.comparingInt(overlap -> overlap.queue().queueId()))
                    .forEach(overlap -> {
                        GroupQueue queue = overlap.queue();
                        long since = latest.overlapNanos.getOrDefault(queue, now);
                        overlapNanos.put(queue, since);
                        if (now - since >= timeout.toNanos() / (SCANS_PER_TIMEOUT - 1)) {
                            Object holder = overlap.idleAt().isPresent()
                                    ? queue
                                    : List.of(
                                            queue.group(),
                                            queue.topic(),
                                            overlap.held().consumers());
                            byHolder.computeIfAbsent(holder, first -> new ArrayList<>())
                                    .add(overlap);
                        }
                        if (overlap.idleAt().isPresent()) {
                            abandoned.add(queue);
                        }
                    });
            byHolder.values().forEach(same -> {
                Overlap first = same.get(0);
                Duration duration = Duration.ofNanos(now - overlapNanos.getOrDefault(first.queue(), now));
                add(
                        first.queue().group(),
                        texts.held(first, duration, same.size() - 1),
                        first.idleAt().isPresent());
            });
        }

        /** The offsets of a broadcasting group are not the broker's, and a retry topic has no order or fixed pace. */
        private void check(ConsumerGroup group) {
            if (group.members().stream().anyMatch(member -> member.membership().isBroadcasting())) {
                return;
            }
            boolean isPushed = group.members().stream()
                    .anyMatch(member -> member.membership().isPushed());
            for (String topic : repairs.progress().lag().topicsOf(group.name())) {
                boolean pops = group.subscriptions().containsKey(topic) && !skips.isPulled(group.name(), topic);
                tryCheck(group.name(), topic, pops, pops || isPushed);
            }
        }

        private void tryCheck(String name, String topic, boolean pops, boolean commits) {
            try {
                if (!capacity.hasRoomFor(name, 1)) {
                    isIncomplete = true;
                } else if (!topic.startsWith(Names.RETRY) && !isPaused(name)) {
                    check(name, topic, pops, commits);
                }
            } catch (RequestFailed | UncheckedIOException unreadable) {
                LOG.debug("progress not checked topic=[{}]", Quoted.bounded(topic), unreadable);
            }
        }

        private void check(String name, String topic, boolean pops, boolean commits) {
            // A polling consumer without an offset may keep its own.
            List<Queue> owed = repairs.progress().lag().of(name, topic).stream()
                    .filter(queue -> queue.state() == GetGroupLag.State.OWED && (commits || queue.offset() >= 0))
                    .toList();
            queues += owed.size();
            byGroup.add(name, owed.size());
            if (owed.stream().allMatch(queue -> queue.unconsumed() == 0)) {
                return;
            }
            GroupTopic key = new GroupTopic(name, topic);
            GroupConfig config = LaneInheritance.settingsOf(name, repairs.groups()::find);
            PopMode mode = pops ? PopMode.of(config) : PopMode.DEFAULT;
            // A client that has stopped is part of a broadcast's lag until its instance ends.
            Duration limit = mode.broadcast() ? timeout.plus(PopMode.SILENCE) : timeout;
            ProgressTracker tracker = requireNonNullElseGet(trackers.get(key), () -> new ProgressTracker(now, owed));
            lagging.put(key, tracker);
            boolean isOrdered = pops
                    ? PopMode.ordersQueues(config)
                    : repairs.clients().locks().isAnyHeld(name);
            boolean ordersKeys = mode.maxInflight() == 1;
            List<Symptom> symptoms = tracker.scan(now, new Mode(pops, isOrdered, ordersKeys), limit, owed);
            if (symptoms.isEmpty() && (isOrdered || ordersKeys) && now - notMasterNanos < 2 * timeout.toNanos()) {
                checkEarlier(name, owed, ordersKeys);
            }
            symptoms.stream()

                    // A wait for pops or for moved keys has a finding of its own.
                    .filter(symptom -> !abandoned.contains(
                            new GroupQueue(name, topic, symptom.queue().queueId())))
                    .filter(symptom -> !repairs.queues()
                            .barriers()
                            .isWaitingAt(
                                    new GroupQueue(name, topic, symptom.queue().queueId()),
                                    symptom.queue().first()))
                    .limit(MAX_STALLS_PER_GROUP)
                    .forEach(symptom -> describe(
                                    new GroupQueue(name, topic, symptom.queue().queueId()), symptom, ordersKeys)
                            .ifPresent(stall -> add(name, stall)));
        }

        /** A group that was stuck before a restart must not look healthy until the timeout has passed again. */
        private void checkEarlier(String group, List<Queue> owed, boolean ordersKeys) {
            for (Queue queue : owed) {
                if (queue.unconsumed() > 0) {
                    GroupQueue key = new GroupQueue(group, queue.topic(), queue.queueId());
                    earlier.of(group, queue, timeout)
                            .ifPresent(
                                    retries -> add(group, texts.stillBlocked(key, queue.first(), retries, ordersKeys)));
                }
            }
        }

        private void add(String group, Stall stall) {
            add(group, stall, true);
        }

        private void add(String group, Stall stall, boolean isStalled) {
            List<Stall> ofGroup = stalls.computeIfAbsent(group, name -> new ArrayList<>());
            if (ofGroup.size() < MAX_STALLS_PER_GROUP) {
                ofGroup.add(stall);
                stalled += isStalled ? 1 : 0;
            }
            if (isStalled
                    && reported.add(group)
                    && !latest.reported.contains(group)
                    && context.logLimiter().allows()) {
                LOG.warn(
                        "consumers make no progress group=[{}] topic=[{}] queue=[{}] problem=[{}]",
                        Quoted.bounded(group),
                        Quoted.bounded(stall.topic()),
                        stall.queueId(),
                        stall.problem());
            }
        }
    }

    /** A consumer need not commit the messages that its filter rejects, so they block nothing. */
    private Optional<Stall> describe(GroupQueue queue, Symptom symptom, boolean ordersKeys) {
        return switch (symptom.cause()) {
            case BLOCKED ->
                skips.isAtExpiredMessage(queue, symptom.queue())
                        ? Optional.of(texts.blockedByExpired(queue, symptom))
                        : skips.oldestDelivered(queue, symptom.queue()).stream()
                                .mapToObj(offset -> ordersKeys
                                        ? texts.keyBlocked(queue, symptom, offset)
                                        : texts.blocked(queue, symptom, offset))
                                .findFirst();
            case NOT_RECEIVED -> Optional.of(whyNotReceived(queue, symptom));
            case FALLING_BEHIND -> Optional.of(texts.fallingBehind(queue, symptom));
        };
    }

    /** The broker may withhold the messages itself. */
    private Stall whyNotReceived(GroupQueue queue, Symptom symptom) {
        Optional<Conflict> conflict = repairs.pops().conflictIn(queue.group(), queue.topic());
        if (conflict.isPresent()) {
            return texts.refused(queue, symptom, conflict.get());
        }
        int limit = PopMode.of(repairs.pops().settingsOf(queue.group())).maxInflight();
        return repairs.pops()
                .service()
                .keyReports()
                .keyAtLimit(queue.group(), queue.topic())
                .filter(key -> limit > 1)
                .map(key -> texts.keyAtLimit(queue, symptom, limit, key))
                .orElseGet(() -> texts.notReceived(queue, symptom));
    }
}
