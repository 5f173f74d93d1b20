package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.client.session.PullGroups.Subscribed;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.role.MasterService;
import io.pharos.protocol.broker.GetAllProducerInfo;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.HeartBeatBody;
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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The registry of connected clients. Thread-safe: readers get immutable values, and a heartbeat without changes takes
 * no lock.
 */
public final class Clients {
    /** Bytes of the client memory budget for each read position; a position uses about a tenth of that. */
    private static final int BYTES_PER_POSITION = 1_600;

    private final ClientSettings settings;
    private final Clock clock;
    private final Sessions sessions = new Sessions();
    private final Producers producers = new Producers();
    private final Refusals refusals = new Refusals();
    private final RebalanceNotifier notifier;
    private final DuplicateClientIds duplicateIds;
    private final RestoredMembers restored;
    private final HeartbeatQuota quota;
    private final ReadPositions positions;
    private final Memberships memberships;
    private final SessionLifecycle lifecycle;
    private volatile BiConsumer<String, String> unregistered = (group, clientId) -> {};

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
        quota = new HeartbeatQuota(settings.mostBytes());
        positions = new ReadPositions(settings.mostBytes() / BYTES_PER_POSITION);
        ClientFailureDetector failureDetector = new ClientFailureDetector(settings, clock);
        duplicateIds = new DuplicateClientIds(clock);
        restored = new RestoredMembers(clock);
        notifier =
                new RebalanceNotifier(clock, scheduler, caughtUp, settings.window(), this::sizeOf, this::notifyMembers);
        memberships = new Memberships(clock, events, locks, notifier, notified, restored, positions, refusals);
        lifecycle = new SessionLifecycle(
                settings,
                clock,
                sessions,
                memberships,
                producers,
                quota,
                failureDetector,
                duplicateIds,
                restored,
                refusals,
                locks,
                notifier);
        LivenessScan scan = new LivenessScan(
                settings, events, sessions, lifecycle, failureDetector, duplicateIds, restored, locks, notifier);
        Scheduler.Cancellation unused = scheduler.every(failureDetector.period(), scan::run);
    }

    /** Restores the members from before a restart. Must be called before clients connect. */
    public void expect(List<Away> members) {
        restored.expect(members);
    }

    /** Tells the restored members' timeout whether the broker is the master. */
    public MasterService masterService() {
        return restored;
    }

    /** Takes the members that move here from another region. */
    public MovingMembers movingMembers() {
        return new MovingMembers() {
            @Override
            public byte[] export() {
                return MemberLines.encodeAll(members(Map.of()));
            }

            @Override
            public void expect(String lines) {
                restored.expectFromOtherRegion(MemberLines.decodeAll(lines));
                memberships
                        .groups()
                        .forEach((name, group) -> group.clientIds().forEach(id -> restored.settle(name, id)));
            }

            @Override
            public boolean retain(String lines) {
                restored.retain(MemberLines.decodeAll(lines)).forEach(group -> notifier.changed(group, true));
                return !restored.members().isEmpty();
            }
        };
    }

    /** Sets the listener for the group and id of each consumer that has unregistered. It must not block. */
    public void onUnregistered(BiConsumer<String, String> listener) {
        unregistered = listener;
    }

    /**
     * Returns the members to persist for the next startup, including restored members that have not reconnected.
     *
     * @param pulled the queues that each group pulls, by connection
     */
    public List<Away> members(Map<String, Map<Long, Set<QueueName>>> pulled) {
        List<Away> members = new ArrayList<>(restored.members());
        for (ConsumerGroup group : memberships.groups().values()) {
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

    /**
     * Returns a group's client ids, including restored members, as a response body; null if there are none. With a topic,
     * it leaves out the members that are known not to subscribe to it.
     */
    @Nullable
    ByteBuffer idList(String name, @Nullable String topic) {
        ConsumerGroup group = memberships.group(name);
        Set<String> restoredIds = restored.ids(name);
        if (restoredIds.isEmpty() && (group == null || topic == null || !group.isMixed())) {
            return group == null ? null : group.idList();
        }
        Set<String> all = new TreeSet<>(restoredIds);
        if (group != null) {
            all.addAll(topic == null || !group.isMixed() ? group.sharerIds() : group.subscriberIds(topic));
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
        return lifecycle.heartbeat(heartbeat, connection, command);
    }

    @Nullable
    Session session(long connectionId, String clientId) {
        return sessions.find(connectionId, clientId);
    }

    /** Removes a client from a producer group, a consumer group or both. Groups that it is not in are ignored. */
    public void unregister(
            String clientId, @Nullable String producer, @Nullable String consumer, Connection connection) {
        boolean wasMember = consumer != null
                && (restored.ids(consumer).contains(clientId) || member(consumer, connection.id()) != null);
        lifecycle.unregister(clientId, producer, consumer, connection);
        if (consumer != null && wasMember) {
            unregistered.accept(consumer, clientId);
        }
    }

    /** Removes the clients of a connection that has closed for any reason. */
    public void closed(Connection connection) {
        lifecycle.closed(connection);
    }

    /** Makes the members of a group rebalance, as after a membership change. */
    public void rouse(String group) {
        notifier.changed(group, false);
    }

    /** Completes when a connection may have a group's member list; see {@link RebalanceNotifier}. */
    CompletionStage<?> turnOf(String group, long connectionId) {
        return notifier.turnOf(group, connectionId);
    }

    private int sizeOf(String name) {
        ConsumerGroup group = memberships.group(name);
        return group == null ? 0 : group.members().size();
    }

    private void notifyMembers(String name) {
        memberships.notifyMembers(name);
    }

    /** Returns a group, or null if it has no members. */
    public @Nullable ConsumerGroup group(String name) {
        return memberships.group(name);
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

    /** All connections that use a client id, oldest first. */
    public List<Connection> connectionsOf(String clientId) {
        return duplicateIds.connections(clientId);
    }

    /** All groups with members, by name. */
    public Map<String, ConsumerGroup> groups() {
        return new TreeMap<>(memberships.groups());
    }

    /** The read positions of push consumers. */
    public ReadPositions positions() {
        return positions;
    }

    /** Returns the connection of one of a group's producers that meets a quick condition, in round-robin order; null if there is none. */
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
        return (int) memberships.groups().values().stream()
                .filter(ConsumerGroup::isMixed)
                .count();
    }

    /** The number of client ids that two live connections use. */
    public int duplicates() {
        return duplicateIds.count();
    }

    /** Refuses consuming on a client's connection, unless another client consumes over it. Its producers and heartbeat still work. */
    void refuse(Connection connection, String reason) {
        lifecycle.refuse(connection, reason);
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
        return lifecycle.holderOf(clientId, connectionId);
    }

    /** Makes the registry part of a broker's memory budget. */
    public void limitBy(MemoryAccount account) {
        quota.limitBy(account);
    }
}
