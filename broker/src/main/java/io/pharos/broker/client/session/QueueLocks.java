package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.role.MasterService;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exclusive queue locks for orderly consumers. A lock ends on unlock or unregister, or 60 s after its last renewal. The
 * lock of a consumer that was lost ends sooner, but not while the client still trusts it. At most 250,000 are granted, half
 * of them to one host. Thread-safe. Source: Apache RocketMQ's {@code RebalanceLockManager}.
 */
public final class QueueLocks {
    private static final Duration LIFETIME = Duration.ofSeconds(60);

    private static final Duration ORPHAN_LIFETIME = LostLocks.TRUSTED;

    private static final long NO_CONNECTION = -1;

    private static final int MAX_LOCKS = 250_000;
    private static final int MAX_LOCKS_PER_HOST = MAX_LOCKS / 2;

    private final Clock clock;
    private final Function<String, @Nullable TopicConfig> topics;
    private final Map<String, Map<QueueName, Holder>> groups = new HashMap<>();

    /** How many locks a connection has, by group. */
    private final Map<Long, Map<String, Integer>> byConnection = new HashMap<>();

    private final HostTotals hosts = new HostTotals(
            new TableLimit.Description(
                    "queue_locks", "queue locks", "let fewer groups consume in order, or add a broker group"),
            MAX_LOCKS_PER_HOST,
            MAX_LOCKS);
    private final MemoryAccount memory;

    /** Groups that may have orphaned locks. */
    private final Set<String> orphanGroups = new HashSet<>();

    private final boolean releaseOnDisconnect;
    private long lastSweepNanos;
    /** Set while this broker is the master of a group with failover. */
    private @Nullable LockOwners log;

    /**
     * Creates an empty lock table.
     *
     * @param topics returns a topic, or null if it does not exist; only this broker's queues can be locked
     * @param releaseOnDisconnect whether the locks of a lost consumer end at once, at the risk of two consumers on one queue
     */
    public QueueLocks(
            Clock clock,
            Function<String, @Nullable TopicConfig> topics,
            boolean releaseOnDisconnect,
            MemoryAccount account) {
        memory = hosts.countIn(account);
        this.releaseOnDisconnect = releaseOnDisconnect;
        this.clock = clock;
        this.topics = topics;
        lastSweepNanos = clock.monotonicNanos();
    }

    private record Holder(String clientId, long connectionId, String host, long nanos, boolean orphaned) {}

    /**
     * Locks the requested queues that are free, and renews the client's own locks. Returns the queues granted.
     *
     * @throws RequestFailed if none is granted because the client's host has too many locks
     */
    public synchronized SortedSet<MessageQueue> lock(LockQueues request, Connection connection) {
        Map<QueueName, Holder> locks = groups.computeIfAbsent(request.group(), group -> new HashMap<>());
        long now = clock.monotonicNanos();
        Holder next = new Holder(request.clientId(), connection.id(), connection.host(), now, false);
        SortedSet<MessageQueue> granted = new TreeSet<>();
        boolean isFull = false;
        for (MessageQueue queue : request.queues()) {
            QueueName name = find(queue);
            Holder holder = name == null ? null : locks.get(name);
            boolean isOwn = holder != null && holder.clientId.equals(request.clientId());
            if (name != null && (holder == null || isOwn || isExpired(holder, now))) {
                if (isOwn || (hosts.hasRoomFor(next.host, 1) && memory.hasRoomFor(1, hosts.of(next.host)))) {
                    count(request.group(), holder, -1);
                    count(request.group(), next, 1);
                    locks.put(name, next);
                    granted.add(queue);
                    if (!isOwn) {
                        logOwner(request.group(), name, request.clientId());
                    }
                } else {
                    isFull = true;
                }
            }
        }
        dropIfEmpty(request.group(), locks);
        if (isFull && granted.isEmpty()) {
            memory.require(
                    1, ResponseCode.SYSTEM_ERROR, "no queue locked for group[" + Quoted.bounded(request.group()) + "]");
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "no queue locked for group[" + Quoted.bounded(request.group()) + "]: clients on " + next.host
                            + " have " + hosts.of(next.host) + " of " + hosts.total() + " locks, and may have "
                            + MAX_LOCKS_PER_HOST + " of " + MAX_LOCKS + "; let fewer groups consume in order there");
        }
        return granted;
    }

    /** The service that keeps the locks over a change of the master. */
    public MasterService masterService(LockOwners owners) {
        return new MasterService() {
            @Override
            public void start() {
                lead(owners);
            }

            @Override
            public void stop() {
                follow();
                owners.discardUnlogged();
            }
        };
    }

    /** The previous master's locks last as those of a lost consumer do, until their owners renew them. */
    private synchronized void lead(LockOwners owners) {
        follow();
        long now = clock.monotonicNanos();
        owners.all().forEach((lock, clientId) -> {
            Holder holder = new Holder(clientId, NO_CONNECTION, "", now, true);
            groups.computeIfAbsent(lock.group(), group -> new HashMap<>()).put(lock.queue(), holder);
            count(lock.group(), holder, 1);
            orphanGroups.add(lock.group());
        });
        log = owners;
    }

    private synchronized void follow() {
        log = null;
        Set.copyOf(groups.keySet()).forEach(group -> remove(group, holder -> true));
    }

    private void logOwner(String group, QueueName queue, @Nullable String clientId) {
        if (log != null) {
            log.changed(new LockOwners.Lock(group, queue), clientId);
        }
    }

    /**
     * Resolves a queue, ignoring the broker name and reusing the topic's own name string; null if it does not exist.
     */
    private @Nullable QueueName find(MessageQueue queue) {
        TopicConfig topic = topics.apply(queue.topic());
        return topic == null || queue.queueId() < 0 || queue.queueId() >= topic.readQueues()
                ? null
                : new QueueName(topic.name(), queue.queueId());
    }

    private void count(String group, @Nullable Holder holder, int change) {
        if (holder != null) {
            hosts.change(holder.host, change);
            byConnection.compute(holder.connectionId, (id, known) -> {
                Map<String, Integer> counts = known == null ? new HashMap<>(2) : known;
                counts.merge(group, change, (before, by) -> before + by == 0 ? null : (Integer) (before + by));
                return counts.isEmpty() ? null : counts;
            });
        }
    }

    /** Releases the requested queues. Locks of other clients are not affected. */
    public synchronized void unlock(LockQueues request) {
        Map<QueueName, Holder> locks = groups.get(request.group());
        if (locks != null) {
            for (MessageQueue queue : request.queues()) {
                QueueName name = new QueueName(queue.topic(), queue.queueId());
                Holder holder = locks.get(name);
                if (holder != null && holder.clientId.equals(request.clientId())) {
                    locks.remove(name);
                    count(request.group(), holder, -1);
                    logOwner(request.group(), name, null);
                }
            }
            dropIfEmpty(request.group(), locks);
        }
    }

    /** Releases the locks of a client that unregistered, except those it holds over another live connection. */
    synchronized void release(String group, String clientId, long connectionId) {
        remove(
                group,
                holder -> (holder.orphaned || holder.connectionId == connectionId) && holder.clientId.equals(clientId));
    }

    /** A member left without unregistering, and may still be consuming. */
    synchronized void orphan(String group, String clientId, long connectionId) {
        orphan(group, holder -> holder.connectionId == connectionId && holder.clientId.equals(clientId));
    }

    private void orphan(String group, Predicate<Holder> condition) {
        Map<QueueName, Holder> locks = groups.get(group);
        if (releaseOnDisconnect) {
            remove(group, condition);
        } else if (locks != null) {
            locks.replaceAll((queue, holder) -> condition.test(holder)
                    ? new Holder(holder.clientId, holder.connectionId, holder.host, holder.nanos, true)
                    : holder);
            orphanGroups.add(group);
        }
    }

    /** Releases orphaned locks that have expired; returns their groups, which should rebalance. */
    synchronized List<String> expireOrphans() {
        long now = clock.monotonicNanos();
        List<String> released = new ArrayList<>();
        for (String group : orphanGroups) {
            long before = size();
            remove(group, holder -> holder.orphaned && isExpired(holder, now));
            if (size() < before) {
                released.add(group);
            }
        }
        orphanGroups.removeIf(
                group -> groups.getOrDefault(group, Map.of()).values().stream().noneMatch(Holder::orphaned));
        return released;
    }

    /** Moves a member's locks from a lost connection to its other connection. */
    synchronized void move(String group, String clientId, long connectionId, Connection to) {
        Map<QueueName, Holder> locks = groups.get(group);
        if (locks != null) {
            String host = to.host();
            locks.replaceAll((queue, holder) -> {
                if (holder.connectionId != connectionId || !holder.clientId.equals(clientId)) {
                    return holder;
                }
                Holder moved = new Holder(clientId, to.id(), host, holder.nanos, false);
                count(group, holder, -1);
                count(group, moved, 1);
                return moved;
            });
        }
    }

    /** Orphans the locks of a closed connection, including those of a client that sent no heartbeat. */
    synchronized void orphanAll(long connectionId) {
        Set.copyOf(byConnection.getOrDefault(connectionId, Map.of()).keySet())
                .forEach(group -> orphan(group, holder -> holder.connectionId == connectionId));
    }

    /** Removes locks that were not renewed. Runs at most once per lock lifetime. */
    synchronized void forgetOld() {
        long now = clock.monotonicNanos();
        if (now - lastSweepNanos >= LIFETIME.toNanos()) {
            lastSweepNanos = now;
            Set.copyOf(groups.keySet()).forEach(group -> remove(group, holder -> isExpired(holder, now)));
        }
    }

    private void remove(String group, Predicate<Holder> condition) {
        Map<QueueName, Holder> locks = groups.get(group);
        if (locks != null) {
            locks.entrySet().removeIf(lock -> {
                boolean isRemoved = condition.test(lock.getValue());
                if (isRemoved) {
                    count(group, lock.getValue(), -1);
                    logOwner(group, lock.getKey(), null);
                }
                return isRemoved;
            });
            dropIfEmpty(group, locks);
        }
    }

    /** Whether any member of a group holds a lock. */
    public synchronized boolean isAnyHeld(String group) {
        long now = clock.monotonicNanos();
        return groups.getOrDefault(group, Map.of()).values().stream().anyMatch(holder -> !isExpired(holder, now));
    }

    /** Whether a client holds the lock of a queue. */
    public synchronized boolean isHeldBy(String group, QueueName queue, String clientId) {
        Holder holder = groups.getOrDefault(group, Map.of()).get(queue);
        return holder != null && holder.clientId.equals(clientId) && !isExpired(holder, clock.monotonicNanos());
    }

    /** The number of locks in all groups. */
    public synchronized long size() {
        return hosts.total();
    }

    private static boolean isExpired(Holder holder, long now) {
        return now - holder.nanos >= (holder.orphaned ? ORPHAN_LIFETIME : LIFETIME).toNanos();
    }

    private void dropIfEmpty(String group, Map<QueueName, Holder> locks) {
        if (locks.isEmpty()) {
            groups.remove(group);
        }
    }
}
