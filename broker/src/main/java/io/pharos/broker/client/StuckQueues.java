package io.pharos.broker.client;

import io.pharos.base.Clock;
import io.pharos.broker.memory.internal.MemoryAccount;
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
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows who pulls which queue, and finds those that a group subscribes to and that nobody pulls. A pull costs a look-up and
 * a timestamp; what it means is worked out now and then. Thread-safe; one thread looks.
 */
public final class StuckQueues {
    private static final Logger LOG = LoggerFactory.getLogger(StuckQueues.class);
    private static final Duration LOG_PERIOD = Duration.ofMinutes(3);
    private static final int LINES_PER_PERIOD = 20;
    private static final int MOST_FINDINGS = 20;
    private static final int LOOKS = 4;

    /** How long a pull is remembered when nothing is ever stuck; longer than pulls are held. */
    private static final Duration REMEMBERED = Duration.ofMinutes(1);

    private final Clients clients;
    private final int most;
    private volatile MemoryAccount memory = MemoryAccount.unlimited();
    private final Duration after;
    private final boolean isReporting;
    private final Rules rules;
    private final Clock clock;
    private final LogLimiter noise;
    private final Map<Key, Pulls> queues = new ConcurrentHashMap<>();
    private volatile BiPredicate<String, String> exempt = (group, topic) -> false;
    private volatile List<Stuck> found = List.of();
    private long rounds;

    /** Whether it was said that not all are looked at. */
    private boolean isCutShort;

    /**
     * Has found nothing yet.
     *
     * @param most queues that are remembered, of all groups together: a heartbeat can name millions. No more than half of them
     *     are looked at, so that there is room for those that are pulled
     * @param after a queue that is not pulled this long is stuck; longer than pulls are held, or zero for never
     */
    public StuckQueues(Clients clients, int most, Duration after, Rules rules, Clock clock) {
        this.clients = clients;
        this.most = most;
        this.after = after.isZero() ? REMEMBERED : after;
        isReporting = !after.isZero();
        this.rules = rules;
        this.clock = clock;
        noise = new LogLimiter(clock, "queues that nobody pulls", LOG_PERIOD, LINES_PER_PERIOD);
    }

    /**
     * What groups are to consume.
     *
     * @param readQueues of a topic; 0 when it is not here
     * @param obstacle why a group may not consume a topic; null when it may
     */
    public record Rules(ToIntFunction<String> readQueues, BiFunction<String, String, @Nullable String> obstacle) {}

    /**
     * A queue that is not pulled.
     *
     * @param seconds since the last pull, or since it is to be consumed
     * @param reason as far as it is known
     */
    public record Stuck(String group, String topic, int queueId, long seconds, String reason) {
        /** What an administrator reads. */
        String sentence() {
            return "queue[" + queueId + "] of topic[" + Quoted.bounded(topic) + "] was not pulled for " + seconds
                    + " s: " + reason;
        }
    }

    /**
     * A queue of a group. Of a broadcast each member pulls all queues, so that each has its own.
     *
     * @param connectionId of the member of a broadcast; {@link #SHARED} where members share the queues out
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

    /** Leaves out the groups and topics that need no pulls, because they are consumed by pop. */
    public void exempt(BiPredicate<String, String> groupAndTopic) {
        exempt = groupAndTopic;
    }

    private Key key(String group, String topic, int queueId, long connectionId) {
        return new Key(group, topic, queueId, Key.part(clients.member(group, connectionId)));
    }

    private record Refusal(long nanos, String remark) {}

    private static final class Pulls {
        private volatile long connectionId;
        private volatile long nanos;
        private volatile @Nullable Refusal refusal;

        /** Since when it is to be consumed, and in which round that was seen last. */
        private long dueNanos;

        private long round;
        private boolean isStuck;

        private Pulls(long nanos) {
            this.nanos = nanos;
            dueNanos = nanos;
        }
    }

    /** A pull was answered. */
    public void pulled(String group, String topic, int queueId, long connectionId) {
        Key key = key(group, topic, queueId, connectionId);
        long now = clock.monotonicNanos();
        Pulls pulls = remembered(key, now);
        if (pulls != null) {
            pulls.connectionId = connectionId;
            pulls.nanos = now;
        }
    }

    /** What is known of a queue, from now on if need be; null when there is no room for another one. */
    private @Nullable Pulls remembered(Key key, long now) {
        Pulls known = queues.get(key);
        return known != null || queues.size() >= most || !memory.hasRoomFor(1)
                ? known
                : queues.computeIfAbsent(key, same -> new Pulls(now));
    }

    /** A pull was refused. Nothing is kept of a queue that nobody is to consume. */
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

    /** How often to look. */
    public Duration period() {
        return after.dividedBy(LOOKS);
    }

    /** Looks for queues that are stuck, and forgets who pulled long ago. To be called each {@link #period}. */
    public void look() {
        Look look = new Look(clock.monotonicNanos(), ++rounds);
        for (ConsumerGroup group : clients.groups().values()) {
            look.at(group);
            if (look.isCutShort) {
                break;
            }
        }
        queues.values().removeIf(pulls -> pulls.round != look.round && !look.isRecent(pulls.nanos));
        found = List.copyOf(look.stuck);
        if (look.isCutShort && !isCutShort) {
            LOG.warn(
                    "too many queues to find all that nobody pulls lookedAt=[{}] toLookAtMore=[{}]",
                    look.seen,
                    "name fewer groups and topics, or give the broker more PHAROS_HEAP");
        }
        isCutShort = look.isCutShort;
    }

    /** Whose queues those of each topic are. */
    private static SortedMap<String, Set<Long>> parts(ConsumerGroup group) {
        SortedMap<String, Set<Long>> parts = new TreeMap<>();
        for (Member member : group.members()) {
            for (String topic : member.subscriptions().keySet()) {
                parts.computeIfAbsent(topic, name -> new HashSet<>()).add(Key.part(member));
            }
        }
        return parts;
    }

    private final class Look {
        private final long now;
        private final long round;
        private final List<Stuck> stuck = new ArrayList<>();

        /** Who pulls anything, by group; worked out when the first reason is asked for. */
        private final Map<String, Set<Long>> pulling = new HashMap<>();

        private int seen;
        private boolean isCutShort;

        private Look(long now, long round) {
            this.now = now;
            this.round = round;
        }

        private boolean isRecent(long nanos) {
            return now - nanos < after.toNanos();
        }

        /** Looks at all queues of a group, unless there are too many. */
        private void at(ConsumerGroup group) {
            parts(group).forEach((topic, parts) -> {
                int count = exempt.test(group.name(), topic) ? 0 : rules.readQueues.applyAsInt(topic);
                for (long part : parts) {
                    for (int queueId = 0; queueId < count && !isCutShort; queueId++) {
                        at(group, new Key(group.name(), topic, queueId, part));
                    }
                }
            });
        }

        private void at(ConsumerGroup group, Key key) {
            Pulls pulls = seen < most / 2 ? remembered(key, now) : null;
            if (pulls == null) {
                isCutShort = true;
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
                Stuck finding = new Stuck(key.group, key.topic, key.queueId, idle, why(group, key, pulls));
                stuck.add(finding);
                if (!pulls.isStuck && noise.allows()) {
                    LOG.warn("queue not pulled group=[{}] finding=[{}]", Quoted.bounded(key.group), finding.sentence());
                }
            }
            pulls.isStuck = isStuck;
        }

        private String why(ConsumerGroup group, Key key, Pulls pulls) {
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
                return name + " is silent";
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

    /** What is wrong in a group: a sentence for each of the first twenty queues that are stuck. */
    List<String> findings(String group) {
        return found.stream()
                .filter(stuck -> stuck.group.equals(group))
                .limit(MOST_FINDINGS)
                .map(Stuck::sentence)
                .toList();
    }

    /** Makes it part of a broker's memory budget. Not part of the public API. */
    public void limitBy(MemoryAccount account) {
        memory = account.countBy(queues::size);
    }
}
