package io.pharos.broker.client;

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

/** A registry with clients whose connections, answers and time a test commands. All runs on the test's thread. */
final class ClientWorld implements ClientEvents {
    static final Command HEARTBEAT = Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY);

    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final QueueLocks locks;
    final Clients clients;

    /** What happened to members, one line each. */
    final List<String> happened = new ArrayList<>();

    /** When each connection was told, in milliseconds. */
    final Map<Long, List<Long>> told = new HashMap<>();

    /** Connections that wait for a test's answer. */
    final Map<Long, CompletableFuture<Object>> asked = new HashMap<>();

    private long connections;

    ClientWorld() {
        this(ClientSettings.DEFAULT);
    }

    ClientWorld(ClientSettings settings) {
        this(settings, false);
    }

    ClientWorld(ClientSettings settings, boolean releaseLocksOnDisconnect) {
        locks = new QueueLocks(clock, ClientWorld::topic, releaseLocksOnDisconnect);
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

    /** A client that is in one group and subscribes to the topic {@code t}; gives whether it should say more. */
    boolean beat(FakeConnection connection, String clientId, String group) {
        return beat(connection, clientId, 0, false, member(group, Subscription.toTags("t", "*", 1)));
    }

    boolean beat(
            FakeConnection connection, String clientId, int fingerprint, boolean isShort, Membership... memberships) {
        connection.hear();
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

    /** The client answers what it was asked, if it was. */
    void answer(FakeConnection connection) {
        CompletableFuture<Object> question = asked.remove(connection.id());
        if (question != null) {
            connection.hear();
            question.complete("anything");
        }
    }

    void pass(Duration time) {
        scheduler.advance(time);
    }

    Set<String> ids(String group) {
        ConsumerGroup members = clients.group(group);
        return members == null ? Set.of() : members.clientIds();
    }

    /** The member of a group on a connection, which must be there. */
    Member memberOn(FakeConnection connection, String group) {
        return Objects.requireNonNull(clients.member(group, connection.id()), "no member");
    }

    /** A group, which must have members. */
    ConsumerGroup groupOf(String name) {
        return Objects.requireNonNull(clients.group(name), "no members");
    }

    int lock(FakeConnection connection, String clientId, String group, int... queues) {
        TreeSet<MessageQueue> wish = new TreeSet<>();
        for (int queue : queues) {
            wish.add(new MessageQueue("t", "b", queue));
        }
        return locks.lock(new LockQueues(false, group, clientId, wish, false), connection)
                .size();
    }

    int timesTold(FakeConnection connection) {
        return told.getOrDefault(connection.id(), List.of()).size();
    }

    @Override
    public void tell(Member member, String group) {
        told.computeIfAbsent(member.connection().id(), id -> new ArrayList<>()).add(clock.monotonicNanos() / 1_000_000);
    }

    @Override
    public CompletionStage<?> ask(Connection connection) {
        CompletableFuture<Object> question = new CompletableFuture<>();
        asked.put(connection.id(), question);
        return question;
    }

    @Override
    public void joined(String group, Member member) {
        happened.add("joined " + group + " " + member.clientId());
    }

    @Override
    public void left(String group, Member member, Leaving why) {
        happened.add("left " + group + " " + member.clientId() + " " + why);
    }

    @Override
    public void differs(String group, Member member, Member before) {
        happened.add("differs " + group + " " + member.clientId() + " " + before.clientId());
    }

    @Override
    public void duplicate(String clientId, Connection there, Connection also, String consequence) {
        happened.add("duplicate " + clientId + " " + there.id() + " " + also.id());
    }
}
