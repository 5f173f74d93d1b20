package io.pharos.broker.client;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.internal.ReadPositions;
import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.pull.PullGroups.Subscribed;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.remoting.Connection;
import io.pharos.store.QueueName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The registry of connected clients. Every removal of a member goes through {@link #leave}, once per membership. A
 * membership belongs to the connection that registered it, so late events change nothing. Thread-safe: readers get
 * immutable values, and a heartbeat without changes takes no lock.
 */
public final class Clients {
    /** Bytes of the client memory budget for each read position; a position uses about a tenth of that. */
    private static final int BYTES_PER_POSITION = 1_600;

    private final ClientSettings settings;
    private final Clock clock;
    private final ClientEvents events;
    private final QueueLocks locks;
    private final RebalanceNotifier notifier;
    private final Predicate<String> notified;
    private final ClientFailureDetector failureDetector;
    private final DuplicateClientIds duplicateIds;
    private final RestoredMembers restored;
    private final Producers producers = new Producers();
    private final HeartbeatQuota quota;
    private final ReadPositions positions;
    private final Refusals refusals = new Refusals();

    /** Serializes changes to sessions and groups. No callback runs while it is held. */
    private final Object lock = new Object();

    private final Sessions sessions = new Sessions();
    private final Map<String, ConsumerGroup> groups = new ConcurrentHashMap<>();

    /**
     * Creates an empty registry.
     *
     * @param caughtUp runs a task once all requests that have already arrived are handled
     * @param locks the queue locks, which are released or orphaned when their holder leaves
     * @param notified whether the members of a group get rebalance notifications
     */
    public Clients(
            ClientSettings settings,
            Clock clock,
            Scheduler scheduler,
            Executor caughtUp,
            ClientEvents events,
            QueueLocks locks,
            Predicate<String> notified) {
        this.settings = settings;
        this.clock = clock;
        this.events = events;
        this.locks = locks;
        this.notified = notified;
        quota = new HeartbeatQuota(settings.mostBytes());
        positions = new ReadPositions(settings.mostBytes() / BYTES_PER_POSITION);
        failureDetector = new ClientFailureDetector(settings, clock);
        duplicateIds = new DuplicateClientIds(clock);
        restored = new RestoredMembers(clock);
        notifier = new RebalanceNotifier(clock, scheduler, caughtUp, settings.window(), this::notifyMembers);
        Scheduler.Cancellation unused = scheduler.every(failureDetector.period(), this::scan);
    }

    /** Restores the members from before a restart. Must be called before clients connect. */
    public void expect(List<Away> members) {
        restored.expect(members);
    }

    /**
     * Returns the members to persist for the next startup, including restored members that have not reconnected.
     *
     * @param pulled the queues that each group pulls, by connection
     */
    public List<Away> members(Map<String, Map<Long, Set<QueueName>>> pulled) {
        List<Away> members = new ArrayList<>(restored.members());
        for (ConsumerGroup group : groups.values()) {
            Map<Long, Set<QueueName>> queues = pulled.getOrDefault(group.name(), Map.of());
            group.members().stream()
                    .filter(Member::complete)
                    .map(member -> new Away(
                            member.clientId(),
                            member.membership(),
                            queues.getOrDefault(member.connection().id(), Set.of())))
                    .forEach(members::add);
        }
        return members;
    }

    /** Records a pull or an offset commit, which may come from a restored member. */
    public void asked(String group, String topic, int queueId, long connectionId) {
        restored.recordAccess(group, topic, queueId, connectionId);
    }

    /**
     * Returns the subscription to a topic of a restored member that has sent no heartbeat yet; null if it is unknown.
     */
    public @Nullable Subscribed expected(String group, String topic) {
        return restored.subscribed(group, topic);
    }

    /** Returns a group's client ids, including restored members, as a response body; null if there are none. */
    @Nullable
    ByteBuffer idList(String name) {
        ConsumerGroup group = groups.get(name);
        Set<String> restoredIds = restored.ids(name);
        if (restoredIds.isEmpty()) {
            return group == null ? null : group.idList();
        }
        Set<String> all = new TreeSet<>(restoredIds);
        if (group != null) {
            all.addAll(group.clientIds());
        }
        return ByteBuffer.wrap(new GetConsumerListByGroup.Answer(List.copyOf(all)).encode());
    }

    /**
     * Registers or renews a client.
     *
     * @return whether the client should send its full subscriptions
     * @throws RequestFailed if the connection has too many clients, or the heartbeat exceeds the memory quota
     */
    public boolean heartbeat(HeartBeatBody heartbeat, Connection connection, Command command) {
        Session known = session(connection.id(), heartbeat.clientId());
        if (known != null && known.matches(heartbeat)) {
            renew(known);
            return false;
        }
        List<Runnable> effects = new ArrayList<>();
        boolean needsSubscriptions = false;
        synchronized (lock) {
            if (!connection.isOpen()) {
                // The close event may already have been handled, so nothing would ever remove the session.
                return false;
            }
            Session existing = session(connection.id(), heartbeat.clientId());
            if (existing != null) {
                quota.change(existing, heartbeat);
            }
            Session session = existing != null ? existing : openSession(heartbeat, connection, command, effects);
            renew(session);
            for (String group : List.copyOf(session.evicted.keySet())) {
                if (!heartbeat.consumerGroups().containsKey(group)) {
                    dropEvicted(session, group);
                }
            }
            restore(session, effects);
            for (String group : List.copyOf(session.members.keySet())) {
                if (!heartbeat.consumerGroups().containsKey(group)) {
                    leave(session, group, Leaving.DROPPED, effects);
                }
            }
            for (Membership membership : heartbeat.consumerGroups().values()) {
                needsSubscriptions |= join(session, membership, heartbeat, effects);
            }
            producers.set(session, heartbeat.producerGroups());
        }
        effects.forEach(Runnable::run);
        return needsSubscriptions;
    }

    private void renew(Session session) {
        session.heartbeatNanos = failureDetector.nowNanos();
        session.heartbeatMillis = clock.wallMillis();
    }

    @Nullable
    Session session(long connectionId, String clientId) {
        return sessions.find(connectionId, clientId);
    }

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

    /** Adds or updates a membership. Returns whether the client should send its full subscriptions. */
    private boolean join(Session session, Membership reported, HeartBeatBody heartbeat, List<Runnable> effects) {
        String name = reported.group();
        Member before = session.members.get(name);
        if (before != null && before.matches(reported, heartbeat)) {
            return false;
        }
        Member member = Member.after(before, session, reported, heartbeat, clock.wallMillis());
        if (before != null && !before.subscribesAs(member)) {
            positions.resubscribed(name, session.connection.id());
        }
        ConsumerGroup group = groups.getOrDefault(name, new ConsumerGroup(name));
        addMember(session, group, member, effects);
        if (before != null
                && !before.subscriptions()
                        .keySet()
                        .equals(member.subscriptions().keySet())) {
            effects.add(() -> notifier.changed(name, false));
        }
        Member other = group.firstOtherThan(session.key());
        boolean hasChanged = before == null || !before.complete() || !before.subscribesAs(member);
        if (other != null && hasChanged && member.complete() && !member.subscribesAs(other)) {
            effects.add(() -> events.differs(name, member, other));
        }
        return heartbeat.leavesSubscriptionsOut() && !member.matches(reported, heartbeat);
    }

    private void addMember(Session session, ConsumerGroup group, Member member, List<Runnable> effects) {
        String name = group.name();
        groups.put(name, group.with(session.key(), member));
        if (session.members.put(name, member) != null) {
            return;
        }
        refusals.end(session.connection.id());
        if (Member.isSharing(member.membership())) {
            positions.track(name, session.connection.id());
        }
        boolean isExpected = restored.settle(name, session.clientId);
        effects.add(() -> events.joined(name, member));
        if (isExpected) {
            // The member list is unchanged. A client that rebalances while its route lacks this broker would drop its
            // queues.
            return;
        }
        if (group.named(session.clientId) == null) {
            effects.add(() -> notifier.changed(name, false));
        } else if (isNotified(name, member)) {
            // Only the client that reconnects is notified, because notifications on its old connection were lost.
            effects.add(() -> events.tell(member, name));
        }
    }

    /** Removes a client from a producer group, a consumer group or both. Groups that it is not in are ignored. */
    public void unregister(
            String clientId, @Nullable String producer, @Nullable String consumer, Connection connection) {
        if (consumer != null) {
            locks.release(consumer, clientId, connection.id());
        }
        if (consumer != null && restored.settle(consumer, clientId)) {
            notifier.changed(consumer, true);
        }
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            Session session = session(connection.id(), clientId);
            if (session == null) {
                return;
            }
            if (producer != null) {
                producers.remove(session, producer);
            }
            if (consumer != null) {
                dropEvicted(session, consumer);
                leave(session, consumer, Leaving.UNREGISTERED, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    /** Drops an evicted client's membership for good. It may have acquired locks before its return was detected. */
    private void dropEvicted(Session session, String group) {
        if (session.evicted.remove(group) != null) {
            positions.forget(group, session.connection.id());
            locks.orphan(group, session.clientId, session.connection.id());
        }
    }

    /** Removes the clients of a connection that has closed for any reason. */
    public void closed(Connection connection) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            refusals.end(connection.id());
            sessions.removeAll(connection.id()).forEach(session -> end(session, Leaving.DISCONNECTED, effects));
        }
        restored.closed(connection.id());
        locks.orphanAll(connection.id());
        effects.forEach(Runnable::run);
    }

    private void end(Session session, Leaving reason, List<Runnable> effects) {
        List.copyOf(session.members.keySet()).forEach(group -> leave(session, group, reason, effects));
        producers.set(session, Set.of());
        duplicateIds.remove(session);
        quota.forget(session);
        session.evicted.keySet().forEach(group -> positions.forget(group, session.connection.id()));
        session.evicted.clear();
        session.isEvicted = false;
    }

    /** Removes a member from a group. All removals go through this method. */
    private void leave(Session session, String name, Leaving reason, List<Runnable> effects) {
        Member member = session.members.remove(name);
        ConsumerGroup group = groups.get(name);
        if (member == null || group == null) {
            return;
        }
        ConsumerGroup rest = group.without(session.key());
        if (rest.isEmpty()) {
            groups.remove(name);
        } else {
            groups.put(name, rest);
        }
        if (reason != Leaving.SILENT) {
            positions.forget(name, session.connection.id());
        }
        Member elsewhere = rest.named(session.clientId);
        if (elsewhere == null || reason == Leaving.UNREGISTERED || reason == Leaving.DROPPED) {
            locks.orphan(name, session.clientId, session.connection.id());
        } else {
            locks.move(name, session.clientId, session.connection.id(), elsewhere.connection());
        }
        effects.add(() -> events.left(name, member, reason));
        if (elsewhere == null) {
            effects.add(() -> notifier.changed(name, true));
        }
    }

    /** Gives an evicted client its memberships back. */
    private void restore(Session session, List<Runnable> effects) {
        session.evicted.forEach((name, member) -> {
            ConsumerGroup group = groups.getOrDefault(name, new ConsumerGroup(name));
            addMember(session, group, member, effects);
        });
        session.evicted.clear();
        session.isEvicted = false;
    }

    /** Makes the members of a group rebalance, as after a membership change. */
    public void rouse(String group) {
        notifier.changed(group, false);
    }

    private boolean isNotified(String group, Member member) {
        return !member.isBroadcasting() && notified.test(group);
    }

    private void notifyMembers(String name) {
        ConsumerGroup group = groups.get(name);
        if (group != null) {
            group.members().stream()
                    .filter(member -> isNotified(name, member))
                    .forEach(member -> events.tell(member, name));
        }
    }

    /** Probes idle clients, evicts unresponsive ones, and removes those whose heartbeat has expired. */
    private void scan() {
        failureDetector.startScan();
        List<Session> unresponsive = new ArrayList<>();
        int monitored = 0;
        int responsive = 0;
        for (List<Session> onConnection : sessions.byConnection()) {
            for (Session session : onConnection) {
                switch (failureDetector.check(session)) {
                    case HEALTHY -> {}
                    case NEEDS_PROBE -> probe(session);
                    case UNRESPONSIVE -> unresponsive.add(session);
                    case EXPIRED -> expire(session);
                    case RECOVERED -> readmit(session);
                }
                if (failureDetector.isMonitored(session)) {
                    monitored++;
                    responsive += failureDetector.isResponsive(session) ? 1 : 0;
                }
            }
        }
        if (!failureDetector.isIsolated(responsive, monitored)) {
            unresponsive.stream()
                    .filter(session -> session.connection.heardNanos() == session.lastReadNanos)
                    .forEach(this::evict);
        }
        duplicateIds.scan(this::probe, pair -> {
            events.duplicate(pair.older.clientId, pair.older.connection, pair.newer.connection, pair.use.consequence);
            if (settings.refuseDuplicates() && pair.use == DuplicateClientIds.Use.CONSUMING) {
                // The older client responded too late when the newer one joined.
                evict(pair.older);
            }
        });
        restored.removeTimedOut((group, connectionId) -> member(group, connectionId) != null)
                .forEach(group -> notifier.changed(group, true));
        locks.expireOrphans().forEach(group -> notifier.changed(group, true));
        notifier.forgetOld();
        locks.forgetOld();
    }

    private void probe(Session session) {
        events.ask(session.connection).whenComplete((response, failure) -> {
            if (failure == null) {
                if (!session.respondsToProbes && !settings.lossWithin().isZero()) {
                    session.connection.noticeLossWithin(settings.probedConsumerTimeout());
                }
                session.respondsToProbes = true;
                if (session.isEvicted) {
                    readmit(session);
                }
            }
        });
    }

    /** Readmits an evicted client that has turned out to be alive. */
    private void readmit(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            if (session.connection.isOpen()) {
                renew(session);
                if (holderOf(session.clientId, session.connection.id()) != null) {
                    // Another client has its id now. Its next heartbeat is either rejected or registers it again.
                    List.copyOf(session.evicted.keySet()).forEach(group -> dropEvicted(session, group));
                }
                restore(session, effects);
            }
        }
        effects.forEach(Runnable::run);
    }

    private void evict(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            if (session.connection.isOpen()) {
                session.evicted.putAll(session.members);
                session.isEvicted = true;
                List.copyOf(session.members.keySet()).forEach(group -> leave(session, group, Leaving.SILENT, effects));
            }
        }
        effects.forEach(Runnable::run);
    }

    /** Removes a client without heartbeats. As with Apache RocketMQ, it then has to open a new connection. */
    private void expire(Session session) {
        List<Runnable> effects = new ArrayList<>();
        synchronized (lock) {
            if (sessions.remove(session)) {
                end(session, Leaving.EXPIRED, effects);
                if (sessions.on(session.connection.id()).isEmpty()) {
                    effects.add(session.connection::close);
                }
            }
        }
        effects.forEach(Runnable::run);
    }

    /** Returns a group, or null if it has no members. */
    public @Nullable ConsumerGroup group(String name) {
        return groups.get(name);
    }

    /** Returns the group's member on a connection, or null. Cheap, because every pull calls it. */
    public @Nullable Member member(String group, long connectionId) {
        return sessions.member(group, connectionId);
    }

    /**
     * Whether a client may lock queues of a group. A registered client that is not a member, for example after it has
     * unregistered, may not, because nothing would release the locks. A client that has sent no heartbeat since the
     * broker restarted may.
     */
    boolean mayLock(String group, String clientId, long connectionId) {
        Session session = session(connectionId, clientId);
        return session == null || session.isEvicted || session.members.containsKey(group);
    }

    /** Whether a client on a connection was removed as unresponsive, and is not restored yet. */
    public boolean isEvicted(long connectionId) {
        return sessions.on(connectionId).stream().anyMatch(session -> session.isEvicted);
    }

    /** The newest connection of a client, whether it consumes or produces; null when it has none. */
    public @Nullable Connection connectionOf(String clientId) {
        return connectionsOf(clientId).stream().reduce((older, newer) -> newer).orElse(null);
    }

    /** All connections that use a client id, oldest first. Not part of the public API. */
    public List<Connection> connectionsOf(String clientId) {
        return duplicateIds.connections(clientId);
    }

    /** All groups with members, by name. */
    public Map<String, ConsumerGroup> groups() {
        return new TreeMap<>(groups);
    }

    /** The read positions of push consumers. */
    public ReadPositions positions() {
        return positions;
    }

    /** Returns the connection of one of a group's producers, in round-robin order; null if none is connected. */
    public @Nullable Connection nextProducer(String group) {
        return nextProducer(group, connection -> true);
    }

    /** As {@link #nextProducer(String)}, among the connections that meet a condition. The condition must be quick. */
    public @Nullable Connection nextProducer(String group, Predicate<Connection> eligible) {
        return producers.next(group, eligible);
    }

    /** The connected producers by group. */
    public Map<String, List<GetAllProducerInfo.Producer>> producersByGroup() {
        return producers.all();
    }

    Clock clock() {
        return clock;
    }

    Producers producers() {
        return producers;
    }

    /** The number of connected clients, counting each pair of client id and connection once. */
    public int size() {
        return sessions.size();
    }

    /** Returns the known problems of a group, one sentence each. Their number is bounded. */
    public List<String> findings(ConsumerGroup group) {
        List<String> findings = new ArrayList<>(group.differences());
        findings.addAll(duplicateIds.findings(DuplicateClientIds.Use.CONSUMING, group.name()));
        return findings;
    }

    /** Returns the known problems of a producer group. */
    List<String> producerFindings(String group) {
        return duplicateIds.findings(DuplicateClientIds.Use.PRODUCING, group);
    }

    /** The number of groups whose members subscribe differently. */
    public int mixedGroups() {
        return (int) groups.values().stream().filter(ConsumerGroup::isMixed).count();
    }

    /** The number of client ids that two live connections use. */
    public int duplicates() {
        return duplicateIds.count();
    }

    /** Refuses consuming on a client's connection, unless another client consumes over it. Its producers and heartbeat still work. */
    void refuse(Connection connection, String reason) {
        synchronized (lock) {
            List<Session> onConnection = sessions.on(connection.id());
            if (connection.isOpen() && onConnection.stream().allMatch(session -> session.members.isEmpty())) {
                onConnection.forEach(this::renew);
                refusals.add(connection.id(), reason);
            }
        }
    }

    /**
     * Checks that the connection's client was not rejected. Cheap, because every pull calls it.
     *
     * @throws RequestFailed with the remark of the rejection
     */
    public void checkNotRefused(long connectionId) {
        refusals.check(connectionId);
    }

    /** Whether all members of a group must have the same subscriptions. */
    boolean requiresSameSubscriptions() {
        return settings.refuseDifferences();
    }

    /** Returns the other connection that owns a client id; null if there is none or duplicate ids are allowed. */
    @Nullable
    Connection holderOf(String clientId, long connectionId) {
        return settings.refuseDuplicates() ? duplicateIds.find(clientId, connectionId) : null;
    }

    /** Makes the registry part of a broker's memory budget. Not part of the public API. */
    public void limitBy(MemoryAccount account) {
        quota.limitBy(account);
    }
}
