package io.pharos.broker.client.session;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A registry whose connections, probe responses and time a test controls. Everything runs on the test's thread. */
final class ClientWorld implements ClientEvents {
    static final Command HEARTBEAT = Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY);

    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final QueueLocks locks;
    final Clients clients;

    /** The membership events, one line each. */
    final List<String> events = new ArrayList<>();

    /** When each connection was notified, in milliseconds. */
    final Map<Long, List<Long>> notified = new HashMap<>();

    /** The probes that wait for the test's response, by connection. */
    final Map<Long, CompletableFuture<Object>> probes = new HashMap<>();

    private long connections;

    ClientWorld() {
        this(ClientSettings.DEFAULT);
    }

    ClientWorld(ClientSettings settings) {
        this(settings, false);
    }

    ClientWorld(ClientSettings settings, boolean releaseLocksOnDisconnect) {
        locks = new QueueLocks(clock, ClientWorld::topic, releaseLocksOnDisconnect, MemoryAccount.unlimited());
        clients = new Clients(
                settings, clock, scheduler, Runnable::run, this, locks, group -> !group.startsWith("quiet"));
    }

    /** Any topic has ten queues. */
    public static TopicConfig topic(String name) {
        return new TopicConfig(name, 10, 10, 6, 0, false, "SINGLE_TAG", Map.of());
    }

    FakeConnection connect() {
        return new FakeConnection(++connections, clock);
    }

    /** Sends a heartbeat for one group and the topic {@code t}. Returns whether the full subscriptions are needed. */
    boolean beat(FakeConnection connection, String clientId, String group) {
        return beat(connection, clientId, 0, false, member(group, Subscription.toTags("t", "*", 1)));
    }

    boolean beat(
            FakeConnection connection, String clientId, int fingerprint, boolean isShort, Membership... memberships) {
        connection.markRead();
        SortedMap<String, Membership> groups = new TreeMap<>();
        for (Membership membership : memberships) {
            groups.put(membership.group(), membership);
        }
        HeartBeatBody body = new HeartBeatBody(clientId, new TreeSet<>(), groups, fingerprint, isShort);
        return clients.heartbeat(body, connection, HEARTBEAT);
    }

    static Membership member(String group, Subscription... subscriptions) {
        SortedMap<String, Subscription> byTopic = new TreeMap<>();
        for (Subscription subscription : subscriptions) {
            byTopic.put(subscription.topic(), subscription);
        }
        return new Membership(group, "CONSUME_PASSIVELY", "CLUSTERING", "CONSUME_FROM_LAST_OFFSET", false, byTopic);
    }

    /** A client that gets all messages of the topic {@code t}. */
    static Membership broadcast(String group) {
        return new Membership(
                group,
                "CONSUME_PASSIVELY",
                "BROADCASTING",
                "CONSUME_FROM_LAST_OFFSET",
                false,
                new TreeMap<>(Map.of("t", Subscription.toTags("t", "*", 1))));
    }

    void close(FakeConnection connection) {
        connection.close();
        clients.closed(connection);
    }

    /** Responds to the client's pending probe, if there is one. */
    void respond(FakeConnection connection) {
        CompletableFuture<Object> probe = probes.remove(connection.id());
        if (probe != null) {
            connection.markRead();
            probe.complete("anything");
        }
    }

    void advance(Duration time) {
        scheduler.advance(time);
    }

    Set<String> ids(String group) {
        ConsumerGroup members = clients.group(group);
        return members == null ? Set.of() : members.clientIds();
    }

    /** The member of a group on a connection, which must exist. */
    Member memberOn(FakeConnection connection, String group) {
        return Objects.requireNonNull(clients.member(group, connection.id()), "no member");
    }

    /** A group, which must have members. */
    ConsumerGroup groupOf(String name) {
        return Objects.requireNonNull(clients.group(name), "no members");
    }

    int lock(FakeConnection connection, String clientId, String group, int... queues) {
        TreeSet<MessageQueue> requested = new TreeSet<>();
        for (int queue : queues) {
            requested.add(new MessageQueue("t", "b", queue));
        }
        return locks.lock(new LockQueues(false, group, clientId, requested, false), connection)
                .size();
    }

    int timesNotified(FakeConnection connection) {
        return notified.getOrDefault(connection.id(), List.of()).size();
    }

    @Override
    public void tell(Member member, String group) {
        notified.computeIfAbsent(member.connection().id(), id -> new ArrayList<>())
                .add(clock.monotonicNanos() / 1_000_000);
    }

    @Override
    public CompletionStage<?> ask(Connection connection) {
        CompletableFuture<Object> probe = new CompletableFuture<>();
        probes.put(connection.id(), probe);
        return probe;
    }

    @Override
    public void joined(String group, Member member) {
        events.add("joined " + group + " " + member.clientId());
    }

    @Override
    public void left(String group, Member member, Leaving reason) {
        events.add("left " + group + " " + member.clientId() + " " + reason);
    }

    @Override
    public void differs(String group, Member member, Member before) {
        events.add("differs " + group + " " + member.clientId() + " " + before.clientId());
    }

    @Override
    public void duplicate(String clientId, Connection existing, Connection duplicate, String consequence) {
        events.add("duplicate " + clientId + " " + existing.id() + " " + duplicate.id());
    }
}
