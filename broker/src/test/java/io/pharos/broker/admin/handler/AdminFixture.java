package io.pharos.broker.admin.handler;

import io.pharos.base.FileOps;
import io.pharos.broker.MasterLog;
import io.pharos.broker.client.session.ClientEvents;
import io.pharos.broker.client.session.ClientSettings;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.client.stats.Statistics;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.FakeQueues;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.topic.TopicSettings;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The broker state that admin requests work on, in a directory, with a dispatcher. The clients have no sockets. */
final class AdminFixture implements AutoCloseable {
    private static final Command HEARTBEAT = Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY);

    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final FakeQueues queues = new FakeQueues();
    final Topics topics;
    final Groups groups;
    final Offsets offsets;
    final Statistics statistics = new Statistics(
            new Statistics.Names("c", group -> true, "BenchmarkTest"::equals), clock, 100, MemoryAccount.unlimited());
    final MessageStore store;
    final Clients clients;
    int retentions;
    CompletableFuture<@Nullable Void> announced = CompletableFuture.completedFuture(null);
    private final WorkerPool admin = new WorkerPool("admin", 1, 77);
    private final MasterLog log;
    private final RequestDispatcher dispatcher;
    private final FakeConnection peer = new FakeConnection(1, clock);

    AdminFixture(Path folder) throws IOException {
        log = new MasterLog(folder.resolve("tables"), clock);
        record Opened(Topics topics, Groups groups, Offsets offsets) {}
        Opened opened = log.start(() -> new Opened(
                log.openTopics(
                        folder.resolve("topics.json"),
                        new TopicSettings("c", "b", true, 8, true, true, "", 18),
                        FileOps.system(),
                        TableQuota.UNLIMITED),
                log.openGroups(folder.resolve("subscriptionGroup.json"), true, FileOps.system()),
                log.openOffsets(folder.resolve("consumerOffset.json"), FileOps.system(), queues, Long.MAX_VALUE)));
        topics = opened.topics;
        groups = opened.groups;
        offsets = opened.offsets;
        StoreSettings settings = StoreSettings.in(folder.resolve("store"), Host.parse("127.0.0.1:10911"))
                .withSizes(1 << 20, 1_000);
        store = MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 20, clock, (topic, queueId, next) -> {});
        clients = new Clients(
                ClientSettings.DEFAULT,
                clock,
                scheduler,
                Runnable::run,
                noOpEvents(),
                new QueueLocks(clock, topic -> null, false, MemoryAccount.unlimited()),
                group -> true);
        BrokerIdentity identity = new BrokerIdentity("c", "b", "127.0.0.1:10911");
        Deletions deletions = new Deletions(topics, groups, offsets, statistics, store, topic -> {}, false);
        RequestTable.Builder table = RequestTable.builder().otherwise(Unsupported::reason);
        new TopicHandlers(topics, deletions, () -> announced, (exchange, created, changesExisting) -> {})
                .enter(table, Runnable::run);
        new GroupHandlers(groups, topics, deletions, offsets, clients, (exchange, created, changesExisting) -> {})
                .enter(table, Runnable::run);
        new StoreHandlers(store, topics, clients, deletions, () -> retentions++).enter(table, Runnable::run);
        new RelayHandlers(clients, store, topics, groups, identity).enter(table, Runnable::run);
        new RuntimeHandlers(new RuntimeInfo(statistics, store, admin, () -> Map.of(1, "5,7"), clock), Map::of)
                .enter(table, Runnable::run);
        dispatcher =
                new RequestDispatcher(table.build(), new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20));
    }

    /** Ignores all events. */
    private static ClientEvents noOpEvents() {
        return (ClientEvents) Proxy.newProxyInstance(
                AdminFixture.class.getClassLoader(),
                new Class<?>[] {ClientEvents.class},
                (proxy, method, arguments) ->
                        method.getReturnType() == void.class ? null : new CompletableFuture<Object>());
    }

    Reply call(Request request) {
        return callAsync(request).join();
    }

    CompletableFuture<Reply> callAsync(Request request) {
        return dispatcher
                .dispatch(peer, Command.request(request.spec().code(), 1, request.toExt(), request.body()))
                .toCompletableFuture();
    }

    Reply call(int code) {
        return dispatcher
                .dispatch(peer, Command.request(code, 1, ExtFields.EMPTY, Command.NO_BODY))
                .toCompletableFuture()
                .join();
    }

    /** Registers the client with the given number as a consumer of a topic in a group. */
    FakeConnection join(long client, String group, String topic, String tags) {
        TreeMap<String, Subscription> subscriptions = new TreeMap<>(Map.of(topic, Subscription.toTags(topic, tags, 1)));
        Membership membership = new Membership(
                group, "CONSUME_PASSIVELY", "CLUSTERING", "CONSUME_FROM_LAST_OFFSET", false, subscriptions);
        FakeConnection connection = new FakeConnection(client, clock);
        clients.heartbeat(
                new HeartBeatBody(
                        "client" + client, new TreeSet<>(), new TreeMap<>(Map.of(group, membership)), 0, false),
                connection,
                HEARTBEAT);
        return connection;
    }

    /** Stores a message. */
    Appended send(String topic, int queueId, String body, String tag) {
        StringBuilder properties = new StringBuilder();
        MessageProperties.append(properties, MessageProperties.TAGS, tag);
        Message message = new Message(
                topic,
                queueId,
                0,
                0,
                clock.wallMillis(),
                Host.parse("10.0.0.7:4711"),
                0,
                0,
                properties.toString(),
                ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
        return store.append(message, true).join();
    }

    @Override
    public void close() {
        store.close();
        log.close();
        admin.close();
    }
}
