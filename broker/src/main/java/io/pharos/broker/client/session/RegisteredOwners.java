package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.broker.client.session.LockOwners.Lock;
import io.pharos.broker.core.role.MasterService;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the owners of queues among the members and the locks, including those from before a restart or a failover. Thread-safe. */
final class RegisteredOwners implements PullOwners, MasterService {
    /** A consumer that runs has pulled or committed within this time after a restart. */
    private static final Duration RETURN_TIMEOUT = Duration.ofSeconds(6);

    private final Clients clients;
    private final QueueLocks locks;
    private final LockOwners loggedLocks;
    private final LostLocks lostLocks;
    private final Clock clock;

    /** The client that pulled each queue before the restart. */
    private final Map<Lock, String> restored = new ConcurrentHashMap<>();

    /** The client that had locked each queue at the previous master. */
    private volatile Map<Lock, String> inherited = Map.of();

    private volatile long restoredNanos;
    private volatile long masterSinceNanos;

    RegisteredOwners(Clients clients, QueueLocks locks, LockOwners loggedLocks, LostLocks lostLocks, Clock clock) {
        this.clients = clients;
        this.locks = locks;
        this.loggedLocks = loggedLocks;
        this.lostLocks = lostLocks;
        this.clock = clock;
    }

    /** The broker starts, and had these members before. */
    void restore(List<Away> members) {
        restoredNanos = clock.monotonicNanos();
        for (Away member : members) {
            member.queues()
                    .forEach(queue -> restored.put(new Lock(member.membership().group(), queue), member.clientId()));
        }
    }

    void unregistered(String group, String clientId) {
        restored.entrySet()
                .removeIf(owner ->
                        owner.getKey().group().equals(group) && owner.getValue().equals(clientId));
    }

    @Override
    public void start() {
        masterSinceNanos = clock.monotonicNanos();
        inherited = loggedLocks.all();
    }

    @Override
    public void stop() {
        inherited = Map.of();
    }

    /** Ends the reservations whose time has passed. */
    void expire() {
        long now = clock.monotonicNanos();
        if (now - restoredNanos >= RETURN_TIMEOUT.toNanos()) {
            restored.clear();
        }
        if (!inherited.isEmpty() && now - masterSinceNanos >= LostLocks.TRUSTED.toNanos()) {
            inherited = Map.of();
        }
    }

    @Override
    public boolean isMember(String group, long connectionId) {
        return clients.member(group, connectionId) != null;
    }

    @Override
    public OptionalLong subscribedMillis(String group, long connectionId) {
        Member member = clients.member(group, connectionId);
        return member == null ? OptionalLong.empty() : OptionalLong.of(member.subscribedMillis());
    }

    @Override
    public boolean holdsLock(String group, QueueName queue, String clientId) {
        return locks.isHeldBy(group, queue, clientId);
    }

    @Override
    public boolean isReserved(String group, QueueName queue) {
        if (restored.isEmpty() && inherited.isEmpty()) {
            return false;
        }
        Lock key = new Lock(group, queue);
        String holder = inherited.get(key);
        return restored.containsKey(key) || (holder != null && holdsLock(group, queue, holder));
    }

    @Override
    public boolean isReconnecting(String group) {
        return lostLocks.mayBeTrusted(group);
    }
}
