package io.pharos.broker.client.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.frame.Command;
import io.pharos.remoting.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens, renews and ends the sessions of clients. A session belongs to the connection that registered it, so late
 * events change nothing. Thread-safe: the lock of {@link Memberships} serializes all changes to sessions and groups, and
 * no callback runs while it is held. A heartbeat without changes takes no lock.
 */
final class SessionLifecycle {
    private final ClientSettings settings;
    private final Clock clock;
    private final Sessions sessions;
    private final Memberships memberships;
    private final Producers producers;
    private final HeartbeatQuota quota;
    private final ClientFailureDetector failureDetector;
    private final DuplicateClientIds duplicateIds;
    private final RestoredMembers restored;
    private final Refusals refusals;
    private final QueueLocks locks;
    private final RebalanceNotifier notifier;

    SessionLifecycle(
            ClientSettings settings,
            Clock clock,
            Sessions sessions,
            Memberships memberships,
            Producers producers,
            HeartbeatQuota quota,
            ClientFailureDetector failureDetector,
            DuplicateClientIds duplicateIds,
            RestoredMembers restored,
            Refusals refusals,
            QueueLocks locks,
            RebalanceNotifier notifier) {
        this.settings = settings;
        this.clock = clock;
        this.sessions = sessions;
        this.memberships = memberships;
        this.producers = producers;
        this.quota = quota;
        this.failureDetector = failureDetector;
        this.duplicateIds = duplicateIds;
        this.restored = restored;
        this.refusals = refusals;
        this.locks = locks;
        this.notifier = notifier;
    }

    /** As {@link Clients#heartbeat}. */
    boolean heartbeat(HeartBeatBody heartbeat, Connection connection, Command command) {
        Session known = sessions.find(connection.id(), heartbeat.clientId());
        if (known != null && known.matches(heartbeat)) {
            renew(known);
            return false;
        }
        List<Runnable> effects = new ArrayList<>();
        boolean needsSubscriptions;
        synchronized (memberships) {
            if (!connection.isOpen()) {
                // The close event may already have been handled, so nothing would ever remove the session.
                return false;
            }
            Session existing = sessions.find(connection.id(), heartbeat.clientId());
            if (existing != null) {
                quota.change(existing, heartbeat);
            }
            Session session = existing != null ? existing : openSession(heartbeat, connection, command, effects);
            renew(session);
            needsSubscriptions = memberships.update(session, heartbeat, effects);
            producers.set(session, heartbeat.producerGroups());
        }
        effects.forEach(Runnable::run);
        return needsSubscriptions;
    }

    private void renew(Session session) {
        session.heartbeatNanos = failureDetector.nowNanos();
        session.heartbeatMillis = clock.wallMillis();
    }

    @GuardedBy("memberships")
    private Session openSession(
            HeartBeatBody heartbeat, Connection connection, Command command, List<Runnable> effects) {
        sessions.checkCapacity(connection.id());
        Session session = new Session(connection, heartbeat.clientId(), command.language(), command.version());
        quota.change(session, heartbeat);
        session.createdNanos = clock.monotonicNanos();
        session.seenNanos = failureDetector.nowNanos();
        sessions.add(session);
        duplicateIds.add(session);
        if (!settings.lossWithin().isZero()) {
            effects.add(() -> connection.noticeLossWithin(settings.lossWithin()));
        }
        return session;
    }

    void unregister(String clientId, @Nullable String producer, @Nullable String consumer, Connection connection) {
        if (consumer != null) {
            locks.release(consumer, clientId, connection.id());
        }
        if (consumer != null && restored.settle(consumer, clientId)) {
            notifier.changed(consumer, true);
        }
        List<Runnable> effects = new ArrayList<>();
        synchronized (memberships) {
            Session session = sessions.find(connection.id(), clientId);
            if (session == null) {
                return;
            }
            if (producer != null) {
                producers.remove(session, producer);
            }
            if (consumer != null) {
                memberships.dropEvicted(session, consumer);
                memberships.leave(session, consumer, Leaving.UNREGISTERED, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    void closed(Connection connection) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (memberships) {
            refusals.end(connection.id());
            for (Session session : sessions.removeAll(connection.id())) {
                end(session, Leaving.DISCONNECTED, effects);
            }
        }
        restored.closed(connection.id());
        locks.orphanAll(connection.id());
        effects.forEach(Runnable::run);
    }

    @GuardedBy("memberships")
    private void end(Session session, Leaving reason, List<Runnable> effects) {
        memberships.leaveAll(session, reason, effects);
        producers.set(session, Set.of());
        duplicateIds.remove(session);
        quota.forget(session);
        memberships.forgetEvicted(session);
    }

    /** Removes an unresponsive client from its groups. Its session stays, so that it can be readmitted. */
    void evict(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (memberships) {
            if (session.connection.isOpen()) {
                memberships.evict(session, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    /** Readmits an evicted client that has turned out to be alive. */
    void readmit(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (memberships) {
            if (session.connection.isOpen()) {
                renew(session);
                if (holderOf(session.clientId, session.connection.id()) != null) {
                    // Another client has its id now. Its next heartbeat is either rejected or registers it again.
                    for (String group : List.copyOf(session.evicted.keySet())) {
                        memberships.dropEvicted(session, group);
                    }
                }
                memberships.restore(session, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    /** Removes a client without heartbeats. As with Apache RocketMQ, it then has to open a new connection. */
    void expire(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (memberships) {
            if (sessions.remove(session)) {
                end(session, Leaving.EXPIRED, effects);
                if (sessions.on(session.connection.id()).isEmpty()) {
                    effects.add(session.connection::close);
                }
            }
        }
        effects.forEach(Runnable::run);
    }

    void refuse(Connection connection, String reason) {
        synchronized (memberships) {
            List<Session> onConnection = sessions.on(connection.id());
            if (connection.isOpen() && onConnection.stream().allMatch(session -> session.members.isEmpty())) {
                onConnection.forEach(this::renew);
                refusals.add(connection.id(), reason);
            }
        }
    }

    @Nullable
    Connection holderOf(String clientId, long connectionId) {
        return settings.refuseDuplicates() ? duplicateIds.find(clientId, connectionId) : null;
    }
}
