package io.pharos.broker.consume.pop;

import static java.util.Objects.requireNonNull;

import io.pharos.base.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The consumers that pop each topic on a master, so that pulls can wait for them, and whether an application pulled it before
 * them. Its times follow the wall clock, as invisible times do. Thread-safe.
 */
final class Poppers {
    /** A running consumer sends its next pop within this time. */
    private static final long NEXT_POP_MILLIS = Duration.ofSeconds(2).toMillis();

    /** A consumer that has only lost its connection is back within this time. */
    private static final long RECONNECT_MILLIS = Duration.ofSeconds(10).toMillis();

    /** The invisible time that is assumed for the consumers of the previous master. */
    private static final long INHERITED_MILLIS = Duration.ofMinutes(1).toMillis();

    /** An application that pulls is back within this time after a restart. */
    private static final long RESTART_MILLIS = Duration.ofMinutes(10).toMillis();

    /** A receiver that has taken a queue during such a restart, and then stays silent for this long, has probably gone. */
    private static final long SILENCE_MILLIS = Duration.ofSeconds(10).toMillis();

    private static final String INHERITED = "(a consumer of the previous master)";
    private static final int ALL_QUEUES = -1;

    private final Clock clock;
    private final BooleanSupplier hasRoom;
    private final Map<GroupTopic, Topic> topics = new ConcurrentHashMap<>();
    private final Map<GroupTopic, Period> pulled = new ConcurrentHashMap<>();
    private final AtomicInteger size = new AtomicInteger();

    Poppers(Clock clock, BooleanSupplier hasRoom) {
        this.clock = clock;
        this.hasRoom = hasRoom;
    }

    private record Key(String consumerId, int queueId, boolean isNotification) {
        boolean asksFor(GroupQueue queue) {
            return queueId == ALL_QUEUES || queueId == queue.queueId();
        }
    }

    /** The time in which an application has pulled a topic, apart from its restarts. */
    private record Period(long firstMillis, long lastMillis) {}

    /** Its lock guards its consumers. */
    private static final class Topic {
        final Map<Key, Popper> poppers = new HashMap<>();

        /** When the pops began. */
        final long sinceMillis;

        /** When any consumer last changed an invisible time. */
        volatile long renewedMillis;

        volatile long acknowledgedMillis;

        Topic(long sinceMillis) {
            this.sinceMillis = sinceMillis;
        }
    }

    private static final class Popper {
        /** Null for the consumers of the previous master. */
        @Nullable
        Holder holder;

        int openPolls;
        long lastPollMillis;
        long invisibleMillis;

        /** When it was first seen without a connection. */
        @Nullable
        Long lostMillis;

        boolean isPopping(long nowMillis) {
            return holder != null
                    && (openPolls > 0 || Math.abs(nowMillis - lastPollMillis) < NEXT_POP_MILLIS)
                    && holder.isConnected();
        }

        /** Its connection is unknown, another broker's or a stand-in, so only its silence shows that it has gone. */
        boolean isIndirectAndSilent(long nowMillis) {
            return (holder == null || holder.kind() == Holder.Kind.FORWARDED || holder.kind() == Holder.Kind.STATELESS)
                    && !mayBeWorking(nowMillis, 0);
        }

        /** A listener runs until it has a result, but a loop that receives may have ended. */
        boolean isSilentReceiver(long nowMillis, long heardMillis) {
            return holder != null
                    && holder.kind().isReceiver()
                    && openPolls == 0
                    && Math.abs(nowMillis - Math.max(lastPollMillis, heardMillis)) >= SILENCE_MILLIS;
        }

        /** A longer invisible time than that of its pops, without a renewal, is taken for the delay of a retry. */
        boolean mayBeWorking(long nowMillis, long renewedMillis) {
            if (lostMillis == null && holder != null && !holder.isConnected()) {
                lostMillis = nowMillis;
            }
            return Math.abs(nowMillis - Math.max(lastPollMillis, renewedMillis)) < invisibleMillis
                    && (lostMillis == null || Math.abs(nowMillis - lostMillis) < RECONNECT_MILLIS);
        }
    }

    int size() {
        return size.get() + pulled.size();
    }

    /**
     * Counts a poll until it has its result. Must be called before the poll is served.
     *
     * @return that result, once the poll no longer counts, so that the consumer's next request does not wait for it
     */
    CompletableFuture<Popped> polling(GroupTopic key, Poll poll, boolean readsAllQueues) {
        Key id = new Key(
                poll.holder().id(),
                readsAllQueues
                        ? ALL_QUEUES
                        : Math.max(ALL_QUEUES, poll.request().queueId()),
                poll.notifyOnly());
        AtomicReference<CompletableFuture<Popped>> result = new AtomicReference<>(poll.result());
        topics.compute(key, (same, known) -> {
            Topic topic = known == null ? new Topic(clock.wallMillis()) : known;
            synchronized (topic) {
                Popper popper = findOrAdd(topic, id);
                if (popper != null) {
                    result.set(begin(topic, popper, poll));
                }
            }
            return topic;
        });
        return requireNonNull(result.get());
    }

    private @Nullable Popper findOrAdd(Topic topic, Key id) {
        Popper popper = topic.poppers.get(id);
        if (popper == null && hasRoom.getAsBoolean()) {
            popper = new Popper();
            topic.poppers.put(id, popper);
            size.incrementAndGet();
        }
        return popper;
    }

    private CompletableFuture<Popped> begin(Topic topic, Popper popper, Poll poll) {
        popper.holder = poll.holder().detached();
        popper.lostMillis = null;
        popper.openPolls++;
        if (!poll.notifyOnly()) {
            popper.invisibleMillis = poll.request().invisibleMillis();
        }
        popper.lastPollMillis = clock.wallMillis();
        return poll.result().whenComplete((popped, failure) -> {
            synchronized (topic) {
                popper.openPolls--;
                popper.lastPollMillis = clock.wallMillis();
            }
        });
    }

    /** A new master has found leases in a topic, and does not know their holders. */
    void inherit(GroupTopic key) {
        Topic topic = topics.computeIfAbsent(key, absent -> new Topic(clock.wallMillis()));
        synchronized (topic) {
            Popper unknown = findOrAdd(topic, new Key(INHERITED, ALL_QUEUES, false));
            if (unknown != null) {
                unknown.lastPollMillis = clock.wallMillis();
                unknown.invisibleMillis = INHERITED_MILLIS;
            }
        }
    }

    /** A consumer has changed an invisible time. */
    void renewed(GroupTopic key) {
        Topic topic = topics.get(key);
        if (topic != null) {
            topic.renewedMillis = clock.wallMillis();
        }
    }

    /** A consumer has acknowledged a message. */
    void acknowledged(GroupTopic key) {
        Topic topic = pulled.containsKey(key) ? topics.get(key) : null;
        if (topic != null) {
            topic.acknowledgedMillis = clock.wallMillis();
        }
    }

    /** An application pulls a queue of a topic. */
    void pulled(GroupTopic key) {
        long nowMillis = clock.wallMillis();
        pulled.compute(key, (same, known) -> new Period(known == null ? nowMillis : known.firstMillis, nowMillis));
    }

    /** Whether the pops began after an application had pulled the topic, and before a time. */
    boolean beganBetweenPullsAnd(GroupTopic key, long millis) {
        Period period = pulled.get(key);
        Topic topic = topics.get(key);
        return period != null && topic != null && period.firstMillis <= topic.sinceMillis && topic.sinceMillis < millis;
    }

    /** Whether all consumers that may hold messages of a topic are receivers, and have been silent for a while. */
    boolean areSilent(GroupTopic key) {
        Topic topic = topics.get(key);
        if (topic == null) {
            return true;
        }
        long nowMillis = clock.wallMillis();
        long heardMillis = Math.max(topic.renewedMillis, topic.acknowledgedMillis);
        synchronized (topic) {
            return topic.poppers.values().stream()
                    .filter(popper -> popper.mayBeWorking(nowMillis, topic.renewedMillis))
                    .allMatch(popper -> popper.isSilentReceiver(nowMillis, heardMillis));
        }
    }

    /** The topics that a group pops. */
    List<GroupTopic> topicsOf(String group) {
        return topics.keySet().stream().filter(key -> key.group().equals(group)).toList();
    }

    /** The ids of the consumers that keep asking for a queue. */
    List<String> asking(GroupQueue queue) {
        long nowMillis = clock.wallMillis();
        return ids(queue.groupTopic(), (id, popper) -> id.asksFor(queue) && popper.isPopping(nowMillis));
    }

    /** The ids of the consumers that may still process messages of a topic. */
    List<String> working(GroupTopic key) {
        long nowMillis = clock.wallMillis();
        Topic topic = topics.get(key);
        return topic == null
                ? List.of()
                : ids(key, (id, popper) -> popper.mayBeWorking(nowMillis, topic.renewedMillis));
    }

    private List<String> ids(GroupTopic key, BiPredicate<Key, Popper> which) {
        Topic topic = topics.get(key);
        if (topic == null) {
            return List.of();
        }
        synchronized (topic) {
            return topic.poppers.entrySet().stream()
                    .filter(popper -> which.test(popper.getKey(), popper.getValue()))
                    .map(popper -> popper.getKey().consumerId)
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** Whether a connected consumer keeps asking for the messages of a queue. */
    boolean isPopped(GroupQueue queue) {
        Topic topic = topics.get(queue.groupTopic());
        if (topic == null) {
            return false;
        }
        long nowMillis = clock.wallMillis();
        synchronized (topic) {
            return topic.poppers.entrySet().stream()
                    .filter(popper -> popper.getKey().asksFor(queue))
                    .anyMatch(popper -> popper.getValue().isPopping(nowMillis));
        }
    }

    /** Whether a consumer may still process the messages that it has received from a topic. */
    boolean mayBeWorking(GroupTopic key) {
        Topic topic = topics.get(key);
        if (topic == null) {
            return false;
        }
        long nowMillis = clock.wallMillis();
        synchronized (topic) {
            return topic.poppers.values().stream()
                    .anyMatch(popper -> popper.mayBeWorking(nowMillis, topic.renewedMillis));
        }
    }

    /** Some consumers have changed to pull, and ignore the responses to their open pops. Null stands for those of the previous master. */
    void changedToPull(GroupTopic key, Predicate<@Nullable Holder> hasChanged) {
        Topic topic = topics.get(key);
        if (topic != null) {
            synchronized (topic) {
                int before = topic.poppers.size();
                topic.poppers.values().removeIf(popper -> hasChanged.test(popper.holder));
                size.addAndGet(topic.poppers.size() - before);
            }
        }
    }

    /** Forgets the consumers for which no pull has to wait any more. */
    void sweep() {
        long nowMillis = clock.wallMillis();
        pulled.values().removeIf(period -> Math.abs(nowMillis - period.lastMillis) >= RESTART_MILLIS);
        for (GroupTopic key : topics.keySet()) {
            topics.computeIfPresent(key, (same, topic) -> {
                synchronized (topic) {
                    int before = topic.poppers.size();
                    // The renewals of a running group would keep each of its past consumers.
                    boolean isRunning = topic.poppers.values().stream().anyMatch(popper -> popper.isPopping(nowMillis));
                    topic.poppers
                            .values()
                            .removeIf(popper -> !popper.isPopping(nowMillis)
                                    && (!popper.mayBeWorking(nowMillis, topic.renewedMillis)
                                            || (isRunning && popper.isIndirectAndSilent(nowMillis))));
                    size.addAndGet(topic.poppers.size() - before);
                    return topic.poppers.isEmpty() ? null : topic;
                }
            });
        }
    }
}
