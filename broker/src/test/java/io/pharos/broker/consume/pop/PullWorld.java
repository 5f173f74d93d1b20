package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;

import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.ClientCalls;
import io.pharos.broker.client.session.ClientSettings;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.PullGroups;
import io.pharos.broker.client.session.PullOwners;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.client.session.StuckQueues;
import io.pharos.broker.consume.pull.PullHandlers;
import io.pharos.broker.consume.pull.PullRules;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.broker.consume.pull.PulledOffsets;
import io.pharos.broker.consume.pull.Pulling;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.state.offset.PopProgress;
import io.pharos.broker.state.position.CommitResult;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.QueueHandoverRule;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.store.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Adds members that pull the first queue to a {@link PopWorld}, with the broker's own pulls, registry and locks. */
final class PullWorld implements PullGroups, PullOwners, PopProgress {
    static final String PUSH = "CONSUME_PASSIVELY";
    static final String LITE_PULL = "CONSUME_ACTIVELY";

    private static final TopicConfig CONFIG =
            new TopicConfig(TOPIC, PopWorld.QUEUES, PopWorld.QUEUES, 6, 0, false, "SINGLE_TAG", Map.of());

    boolean hasJustRestarted;

    private final PopWorld pops;
    private final QueueLocks locks;
    private final Clients clients;
    private final Pulling pulling;
    private final RequestDispatcher dispatcher;
    private final List<Consumer> consumers = new ArrayList<>();

    PullWorld(PopWorld pops) {
        this.pops = pops;
        pops.owners = this;
        pops.offsets.popProgress().add(this);
        locks = new QueueLocks(pops.clock, topic -> CONFIG, false, MemoryAccount.unlimited());
        clients = new Clients(
                ClientSettings.DEFAULT,
                pops.clock,
                pops.timer,
                Runnable::run,
                new ClientCalls(pops.clock),
                locks,
                group -> false);
        LogLimiter limiter = new LogLimiter(pops.clock, "test", Duration.ofSeconds(1), 1);
        StuckQueues stuck = new StuckQueues(
                clients,
                100,
                Duration.ZERO,
                new StuckQueues.Rules(topic -> 0, (group, topic) -> null),
                pops.clock,
                MemoryAccount.unlimited());
        PullSettings settings = new PullSettings(true, 1_000, true, 100);
        pulling = new Pulling(
                pops.store,
                new PullRules("b", () -> true, topic -> CONFIG, this, settings),
                new PulledOffsets(pops.offsets, clients, stuck, limiter, group -> true),
                settings,
                pops.clock,
                (group, topic, queueId, messages, bytes) -> {},
                Runnable::run,
                new SqlFilters(Runnable::run, pops.clock),
                pops.polls);
        RequestTable.Builder table = RequestTable.builder();
        new PullHandlers(pulling).enter(table);
        dispatcher = new RequestDispatcher(table.build(), limiter);
    }

    /** A client that is no member, and starts at the group's offset. */
    Consumer connect() {
        Consumer consumer = new Consumer(new FakeConnection(100 + consumers.size(), pops.clock));
        consumers.add(consumer);
        return consumer;
    }

    Consumer join(String type) {
        return connect().join(type, "CLUSTERING");
    }

    long groupOffset() {
        pops.service.publishOffsets();
        return pops.offsets.find(GROUP, TOPIC, 0).orElse(0);
    }

    /** Resets the first queue, as an operator does. */
    void reset(long offset) {
        pops.offsets.reset(GROUP, TOPIC, 0, offset);
        pulling.reset(GROUP, TOPIC, Set.of(0));
        pops.settle();
    }

    /** Lets time pass in which all clients stay responsive. */
    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            consumers.forEach(consumer -> consumer.connection.markRead());
            pops.pass(1);
            pops.service.handover().sweep();
        }
    }

    /** A consumer that keeps its offset and follows redirects, as Apache RocketMQ's do. */
    final class Consumer {
        final FakeConnection connection;
        long offset = groupOffset();
        boolean isLitePull;

        private Consumer(FakeConnection connection) {
            this.connection = connection;
        }

        private String id() {
            return "client-" + connection.id();
        }

        Consumer join(String type, String model) {
            isLitePull = type.equals(LITE_PULL);
            Membership membership = new Membership(
                    GROUP, type, model, null, false, new TreeMap<>(Map.of(TOPIC, Subscription.toTags(TOPIC, "*", 1))));
            HeartBeatBody body =
                    new HeartBeatBody(id(), new TreeSet<>(), new TreeMap<>(Map.of(GROUP, membership)), 0, false);
            clients.heartbeat(body, connection, commandOf(HeartBeat.of(body)));
            return this;
        }

        CompletableFuture<Reply> poll(int max, long holdMillis) {
            int flags = PullMessage.SUBSCRIPTION | (holdMillis > 0 ? PullMessage.SUSPEND : 0);
            PullMessage pull = new PullMessage(
                    isLitePull, GROUP, TOPIC, 0, offset, max, flags, 0, holdMillis, "*", 1, "TAG", null);
            return dispatcher
                    .dispatch(connection, commandOf(pull))
                    .thenApply(Reply::owned)
                    .toCompletableFuture();
        }

        /** Returns the offsets of the messages. */
        List<Long> pull(int max) {
            Reply reply;
            do {
                reply = poll(max, 0).join();
                pops.settle();
                offset = PullMessage.Answer.from(reply.ext()).nextOffset();
            } while (reply.code() != ResponseCode.SUCCESS && reply.code() != ResponseCode.PULL_NOT_FOUND);
            return MessagingFixture.records(reply.body()).stream()
                    .map(MessageRecord::queueOffset)
                    .toList();
        }

        CommitResult commit(long committed) {
            Member member = clients.member(GROUP, connection.id());
            QueueCaller.Kind kind =
                    member == null || member.membership().isPushed() ? QueueCaller.Kind.PUSH : QueueCaller.Kind.POLL;
            QueueCaller caller = new QueueCaller(kind, connection, member == null ? null : id(), null, GROUP, TOPIC, 0);
            CommitResult result = pops.offsets.positions().commit(caller, committed, false, true);
            pops.settle();
            return result;
        }

        void lock() {
            locks.lock(
                    new LockQueues(false, GROUP, id(), new TreeSet<>(Set.of(new MessageQueue(TOPIC, "b", 0))), false),
                    connection);
        }

        void unregister() {
            clients.unregister(id(), null, GROUP, connection);
        }

        void crash() {
            connection.close();
            clients.closed(connection);
        }
    }

    private static Command commandOf(Request request) {
        return Command.request(request.spec().code(), 1, request.toExt(), request.body());
    }

    @Override
    public Rights rightsOf(String group, String topic) {
        return new Rights(true, true, true);
    }

    @Override
    public Subscribed subscribed(String group, String topic, long connectionId) {
        Member member = clients.member(group, connectionId);
        return member == null ? null : member.subscribed(topic);
    }

    @Override
    public boolean isMember(String group, long connectionId) {
        return clients.member(group, connectionId) != null;
    }

    @Override
    public boolean isReconnecting(String group) {
        return hasJustRestarted;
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
    public QueueHandoverRule handover() {
        return pops.service.handover();
    }

    @Override
    public void offsetCommitted(String group, String topic, int queueId, long offset) {
        pops.service.offsetCommitted(new GroupQueue(group, topic, queueId), offset);
    }

    @Override
    public void restartAt(String group, String topic, int queueId, long offset) {
        pops.service.restartAt(new GroupQueue(group, topic, queueId), offset);
    }

    @Override
    public void offsetsReset(String group, String topic) {
        pops.service.offsetsReset(group, topic);
    }
}
