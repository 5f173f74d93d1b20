package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which connection pulls each queue, and finds subscribed queues that no member pulls. A pull costs one lookup
 * and a timestamp; a periodic scan does the analysis. Thread-safe; scans run on one thread.
 */
public final class StuckQueues {
    private static final Logger LOG = LoggerFactory.getLogger(StuckQueues.class);
    private static final Duration LOG_PERIOD = Duration.ofMinutes(3);
    private static final int LINES_PER_PERIOD = 20;
    private static final int MAX_FINDINGS = 20;
    private static final int SCANS_PER_TIMEOUT = 4;

    /** How long a pull is remembered when reporting is disabled. Longer than a long poll. */
    private static final Duration DEFAULT_RETENTION = Duration.ofMinutes(1);

    private final Clients clients;
    private final int maxQueues;
    private final MemoryAccount memory;
    private final Duration after;
    private final boolean isReporting;
    private final Rules rules;
    private final Clock clock;
    private final LogLimiter logLimiter;
    private final Map<Key, Pulls> queues = new ConcurrentHashMap<>();
    private final ExtensionPoint<PullExemption> exemption = new ExtensionPoint<>(PullExemption.class);
    private volatile List<Stuck> found = List.of();
    private long rounds;

    /** The queues of the last scan, or the limit if it was incomplete. */
    private volatile int checked;

    /** Whether the last scan was incomplete, so that the warning is logged only once. */
    private boolean isIncomplete;

    /**
     * Creates the tracker.
     *
     * @param maxQueues the maximum number of tracked queues in all groups; a heartbeat can name millions. A scan covers
     *     at most half as many, which leaves capacity for the queues that are pulled
     * @param after the time without a pull after which a queue is stuck; longer than a long poll, or zero for never
     */
    public StuckQueues(
            Clients clients, int maxQueues, Duration after, Rules rules, Clock clock, MemoryAccount account) {
        memory = account.countBy(queues::size);
        account.report(new TableLimit(
                new TableLimit.Description(
                        "checked_queues",
                        "queues that it checks for missing pulls",
                        "raise PHAROS_HEAP; further queues are not checked"),
                () -> maxQueues / 2,
                () -> checked));
        this.clients = clients;
        this.maxQueues = maxQueues;
        this.after = after.isZero() ? DEFAULT_RETENTION : after;
        isReporting = !after.isZero();
        this.rules = rules;
        this.clock = clock;
        logLimiter = new LogLimiter(clock, "stuck queues", LOG_PERIOD, LINES_PER_PERIOD);
    }

    /**
     * Describes which queues groups should consume.
     *
     * @param readQueues returns a topic's number of read queues; 0 if this broker does not have the topic
     * @param obstacle returns why a group may not consume a topic; null if it may
     */
    public record Rules(ToIntFunction<String> readQueues, BiFunction<String, String, @Nullable String> obstacle) {}

    /**
     * A queue that is not pulled.
     *
     * @param seconds the time since the last pull, or since the group has subscribed to the queue
     * @param reason the cause, as far as it is known
     */
    public record Stuck(String group, String topic, int queueId, long seconds, String reason) {
        /** Describes the finding for an administrator. */
        String sentence() {
            return "queue[" + queueId + "] of topic[" + Quoted.bounded(topic) + "] was not pulled for " + seconds
                    + " s: " + reason;
        }
    }

    /**
     * A queue of a group. Each broadcast member pulls all queues, so each has its own keys.
     *
     * @param connectionId the connection of a broadcast member, or {@link #SHARED} if the members share the queues
     */
    private record Key(String group, String topic, int queueId, long connectionId) {
        private static final long SHARED = -1;

        private static long part(@Nullable Member member) {
            return member != null && member.isBroadcasting()
                    ? member.connection().id()
                    : SHARED;
        }

        private boolean isShared() {
            return connectionId == SHARED;
        }
    }

    /** The point at which features name the subscriptions that need no pulls. */
    public ExtensionPoint<PullExemption> exemption() {
        return exemption;
    }

    private boolean isExempt(String group, String topic) {
        return exemption.all().stream().anyMatch(rule -> rule.isExempt(group, topic));
    }

    private Key key(String group, String topic, int queueId, long connectionId) {
        return new Key(group, topic, queueId, Key.part(clients.member(group, connectionId)));
    }

    private record Refusal(long nanos, String remark) {}

    private static final class Pulls {
        private volatile long connectionId;
        private volatile long nanos;
        private volatile @Nullable Refusal refusal;

        /** Since when the queue should be consumed, and the last scan that saw it. */
        private long dueNanos;

        private long round;
        private boolean isStuck;

        private Pulls(long nanos) {
            this.nanos = nanos;
            dueNanos = nanos;
        }
    }

    /** Records that a pull was served. */
    public void pulled(String group, String topic, int queueId, long connectionId) {
        Key key = key(group, topic, queueId, connectionId);
        long now = clock.monotonicNanos();
        Pulls pulls = track(key, now);
        if (pulls != null) {
            pulls.connectionId = connectionId;
            pulls.nanos = now;
        }
    }

    /** Returns a queue's entry, creating it if needed; null if there is no capacity for it. */
    private @Nullable Pulls track(Key key, long now) {
        Pulls known = queues.get(key);
        return known != null || queues.size() >= maxQueues || !memory.hasRoomFor(1)
                ? known
                : queues.computeIfAbsent(key, same -> new Pulls(now));
    }

    /** Records that a pull was rejected. Queues that are not tracked are ignored. */
    public void refused(String group, String topic, int queueId, long connectionId, String remark) {
        Pulls known = queues.get(key(group, topic, queueId, connectionId));
        if (known != null) {
            known.refusal = new Refusal(clock.monotonicNanos(), remark);
        }
    }

    /** Which queues each group pulls, by connection. */
    public Map<String, Map<Long, Set<QueueName>>> pulled() {
        Map<String, Map<Long, Set<QueueName>>> pulled = new HashMap<>();
        queues.forEach((key, pulls) -> pulled.computeIfAbsent(key.group, name -> new HashMap<>())
                .computeIfAbsent(pulls.connectionId, id -> new HashSet<>())
                .add(new QueueName(key.topic, key.queueId)));
        return pulled;
    }

    /** The interval between scans. */
    public Duration period() {
        return after.dividedBy(SCANS_PER_TIMEOUT);
    }

    /** Scans for stuck queues and forgets old pulls. Must be called once per {@link #period}. */
    public void look() {
        Scan scan = new Scan(clock.monotonicNanos(), ++rounds);
        for (ConsumerGroup group : clients.groups().values()) {
            scan.check(group);
            if (scan.isIncomplete) {
                break;
            }
        }
        queues.values().removeIf(pulls -> pulls.round != scan.round && !scan.isRecent(pulls.nanos));
        found = List.copyOf(scan.stuck);
        checked = scan.isIncomplete ? maxQueues / 2 : scan.seen;
        if (scan.isIncomplete && !isIncomplete) {
            LOG.warn(
                    "too many queues, the scan for stuck queues is incomplete lookedAt=[{}] toLookAtMore=[{}]",
                    scan.seen,
                    "name fewer groups and topics, or give the broker more PHAROS_HEAP");
        }
        isIncomplete = scan.isIncomplete;
    }

    /** Returns, by topic, the connection ids under which a group's queues are tracked. */
    private static SortedMap<String, Set<Long>> parts(ConsumerGroup group) {
        SortedMap<String, Set<Long>> parts = new TreeMap<>();
        for (Member member : group.members()) {
            for (String topic : member.subscriptions().keySet()) {
                parts.computeIfAbsent(topic, name -> new HashSet<>()).add(Key.part(member));
            }
        }
        return parts;
    }

    private final class Scan {
        private final long now;
        private final long round;
        private final List<Stuck> stuck = new ArrayList<>();

        /** The connections with recent pulls, by group. Computed when the first reason is needed. */
        private final Map<String, Set<Long>> pulling = new HashMap<>();

        private int seen;
        private boolean isIncomplete;

        private Scan(long now, long round) {
            this.now = now;
            this.round = round;
        }

        private boolean isRecent(long nanos) {
            return now - nanos < after.toNanos();
        }

        /** Checks all queues of a group, unless there are too many. */
        private void check(ConsumerGroup group) {
            parts(group).forEach((topic, parts) -> {
                int count = isExempt(group.name(), topic) ? 0 : rules.readQueues.applyAsInt(topic);
                for (long part : parts) {
                    for (int queueId = 0; queueId < count && !isIncomplete; queueId++) {
                        check(group, new Key(group.name(), topic, queueId, part));
                    }
                }
            });
        }

        private void check(ConsumerGroup group, Key key) {
            Pulls pulls = seen < maxQueues / 2 ? track(key, now) : null;
            if (pulls == null) {
                isIncomplete = true;
                return;
            }
            seen++;
            if (pulls.round != round - 1) {
                pulls.dueNanos = now;
            }
            pulls.round = round;
            boolean isStuck = isReporting && !isRecent(pulls.nanos) && !isRecent(pulls.dueNanos);
            if (isStuck) {
                long idle = TimeUnit.NANOSECONDS.toSeconds(Math.min(now - pulls.nanos, now - pulls.dueNanos));
                Stuck finding = new Stuck(key.group, key.topic, key.queueId, idle, reasonFor(group, key, pulls));
                stuck.add(finding);
                if (!pulls.isStuck && logLimiter.allows()) {
                    LOG.warn("queue not pulled group=[{}] finding=[{}]", Quoted.bounded(key.group), finding.sentence());
                }
            }
            pulls.isStuck = isStuck;
        }

        private String reasonFor(ConsumerGroup group, Key key, Pulls pulls) {
            String obstacle = rules.obstacle.apply(key.group, key.topic);
            if (obstacle != null) {
                return obstacle;
            }
            Refusal refusal = pulls.refusal;
            if (refusal != null && refusal.nanos - pulls.nanos >= 0) {
                return "the last pull was refused: " + Quoted.bounded(refusal.remark);
            }
            long connectionId = key.isShared() ? pulls.connectionId : key.connectionId;
            Member owner = clients.member(key.group, connectionId);
            if (owner == null) {
                return group.isMixed()
                        ? "no member has it: members subscribe to different topics, and share out the queues of all"
                        : "no member has it";
            }
            String name = (key.isShared() ? "its owner" : "a member of the broadcast") + ", client["
                    + Quoted.bounded(owner.clientId()) + "],";
            if (!isRecent(owner.connection().heardNanos())) {
                return name + " is unresponsive";
            }
            if ("CONSUME_ACTIVELY".equals(owner.membership().consumeType())) {
                // A lite pull consumer's thread waits in the long poll of one queue at a time, also at another broker.
                return name + (pulling(key.group).contains(connectionId) ? " pulls others" : " pulls nothing here")
                        + ": it has fewer pull threads than queues (raise pullThreadNums), or its application has paused this"
                        + " queue or does not poll";
            }
            return pulling(key.group).contains(connectionId)
                    ? name + " pulls others: it has not consumed yet what it has of this one, or has paused it"
                    : name + " pulls nothing: it has not consumed yet what it has, or is suspended";
        }

        private Set<Long> pulling(String group) {
            if (pulling.isEmpty()) {
                queues.forEach((key, pulls) -> {
                    Set<Long> connections = pulling.computeIfAbsent(key.group, name -> new HashSet<>());
                    if (isRecent(pulls.nanos)) {
                        connections.add(pulls.connectionId);
                    }
                });
            }
            return pulling.getOrDefault(group, Set.of());
        }
    }

    /** Queues that are stuck now. */
    public List<Stuck> found() {
        return found;
    }

    /** Describes the first twenty stuck queues of a group, one sentence each. */
    List<String> findings(String group) {
        return found.stream()
                .filter(stuck -> stuck.group.equals(group))
                .limit(MAX_FINDINGS)
                .map(Stuck::sentence)
                .toList();
    }
}
