package io.pharos.broker;

import io.pharos.base.FileOps;
import io.pharos.broker.client.session.ClientEvents;
import io.pharos.broker.client.session.ClientSettings;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.Leaving;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.TopicSettings;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The tables of a broker in a directory, and clients without sockets. */
public final class GroupFixture implements AutoCloseable {
    private static final Command HEARTBEAT = Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY);

    public final ManualClock clock = new ManualClock();
    public final Groups groups;
    public final Topics topics;
    public final QueueLocks locks = new QueueLocks(
            clock,
            topic -> new TopicConfig(topic, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()),
            false,
            MemoryAccount.unlimited());
    public final Clients clients;
    private final MasterLog log;

    public GroupFixture(Path folder, boolean autoCreate) throws IOException {
        log = new MasterLog(folder.resolve("tables"), clock).withSegmentBytes(16 << 20);
        record Opened(Topics topics, Groups groups) {}
        Opened opened = log.start(() -> new Opened(
                log.openTopics(
                        folder.resolve("topics.json"),
                        new TopicSettings("c", "b", false, 8, true, true, "", 18),
                        FileOps.system(),
                        TableQuota.UNLIMITED),
                log.openGroups(folder.resolve("subscriptionGroup.json"), autoCreate, FileOps.system())));
        topics = opened.topics;
        groups = opened.groups;
        clients = new Clients(
                ClientSettings.DEFAULT,
                clock,
                new ManualScheduler(clock),
                Runnable::run,
                new NoOpEvents(),
                locks,
                groups::isNotified);
    }

    public static Membership member(String group, Subscription... subscriptions) {
        TreeMap<String, Subscription> byTopic = new TreeMap<>();
        for (Subscription subscription : subscriptions) {
            byTopic.put(subscription.topic(), subscription);
        }
        return new Membership(group, "CONSUME_PASSIVELY", "CLUSTERING", "CONSUME_FROM_LAST_OFFSET", false, byTopic);
    }

    /** A client of that number joins a group over a connection of that number. */
    public void join(long client, Membership membership, int fingerprint, boolean isShort) {
        TreeMap<String, Membership> groupsOf = new TreeMap<>();
        groupsOf.put(membership.group(), membership);
        HeartBeatBody body = new HeartBeatBody("client" + client, new TreeSet<>(), groupsOf, fingerprint, isShort);
        clients.heartbeat(body, new FakeConnection(client, clock), HEARTBEAT);
    }

    @Override
    public void close() {
        log.close();
    }

    /** Ignores all events. */
    static final class NoOpEvents implements ClientEvents {
        @Override
        public void tell(Member member, String group) {}

        @Override
        public CompletionStage<?> ask(Connection connection) {
            return new CompletableFuture<>();
        }

        @Override
        public void joined(String group, Member member) {}

        @Override
        public void left(String group, Member member, Leaving why) {}

        @Override
        public void differs(String group, Member member, Member before) {}

        @Override
        public void duplicate(String clientId, Connection there, Connection also, String consequence) {}
    }
}
