package io.pharos.broker;

import io.pharos.base.FileOps;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.ClientSettings;
import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.HostShares;
import io.pharos.broker.client.session.PullGroups;
import io.pharos.broker.client.session.QueueLocks;
import io.pharos.broker.client.session.RetryGroups;
import io.pharos.broker.client.session.StuckQueues;
import io.pharos.broker.client.stats.PullObserver;
import io.pharos.broker.client.stats.SendObserver;
import io.pharos.broker.consume.pull.PullHandlers;
import io.pharos.broker.consume.pull.PullProgress;
import io.pharos.broker.consume.pull.PullRules;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.broker.consume.pull.PulledOffsets;
import io.pharos.broker.consume.pull.Pulling;
import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.message.SendStages;
import io.pharos.broker.core.queue.LocalQueues;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.send.delay.DelayStage;
import io.pharos.broker.send.delay.WaitingRoom;
import io.pharos.broker.send.priority.PriorityStage;
import io.pharos.broker.send.producer.AbsentFeatures;
import io.pharos.broker.send.producer.InflatedSends;
import io.pharos.broker.send.producer.ReplyHandlers;
import io.pharos.broker.send.producer.Retrying;
import io.pharos.broker.send.producer.SendHandlers;
import io.pharos.broker.send.producer.SendPath;
import io.pharos.broker.send.producer.SendSettings;
import io.pharos.broker.send.producer.Sending;
import io.pharos.broker.send.producer.Writability;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.StoreQueues;
import io.pharos.broker.state.topic.TopicSettings;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.store.TagFilter;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends and pulls through a dispatcher, with a real store, topic table and offset table. The test defines the groups and moves the
 * time.
 */
public final class MessagingFixture implements AutoCloseable, PullGroups, RetryGroups, SendObserver, PullObserver {
    /** The broker as message ids say it. */
    public static final Host HOST = Host.parse("10.0.0.1:10911");

    /** Longest body. */
    public static final int MOST_BYTES = 10_000;

    /** Topics that messages may create. */
    public static final int MAX_TOPICS = 5;

    public final ManualClock clock = new ManualClock();
    public final ManualScheduler scheduler = new ManualScheduler(clock);
    public final MessageStore store;
    public final Topics topics;
    public final Offsets offsets;
    public final Pulling pulling;
    public final Connection client = new FakeConnection(1, clock);

    /** What the broker allows, bits of its permission. */
    public volatile int permission = 6;

    public volatile int maxMessageBytes = MOST_BYTES;

    /** Reads old messages; at once, unless a test says otherwise. */
    public volatile Executor disk = Runnable::run;

    /** Creates topics; at once, unless a test says otherwise. */
    public volatile Executor creating = Runnable::run;

    public volatile Retry retry = new Retry(1, 16, false);
    public volatile Rights rights = new Rights(true, true, true);

    /** By number of the connection. */
    public final Map<Long, Subscribed> subscriptions = new ConcurrentHashMap<>();

    /** Clients that wait for replies, by their id. */
    public final Map<String, Connection> requesters = new HashMap<>();

    /** The events that the observer received. */
    public final List<String> heard = new ArrayList<>();

    /** Messages that were handed over because they wait for the disk before they are stored. */
    public final AtomicInteger creations = new AtomicInteger();

    /** The number of queue reads for pulls. */
    public final AtomicInteger looks = new AtomicInteger();

    private @Nullable RuntimeException failure;

    private final Clients clients;
    private final MasterLog log;
    private final MasterLog offsetLog;
    private final RequestDispatcher dispatcher;

    public MessagingFixture(Path folder) throws IOException {
        this(folder, new PullSettings(true, 1_000, true, 100), false);
    }

    public MessagingFixture(Path folder, PullSettings settings, boolean syncFlush) throws IOException {
        // On the default file system, so that a simulated disk fault affects only messages.
        log = new MasterLog(Path.of(folder.toString(), "tables"), clock);
        topics = log.start(() -> log.openTopics(
                folder.resolve("topics.json"),
                new TopicSettings("cluster", "b", true, 8, true, true, "", 18),
                FileOps.system(),
                TableQuota.UNLIMITED));
        topics.put(new TopicConfig("T", 4, 4, 6, 0, false, "SINGLE_TAG", Map.of()));
        Pulling[] woken = new Pulling[1];
        store = MessageStore.open(
                StoreSettings.in(folder, HOST).withSizes(1 << 20, 1_000).withSyncFlush(syncFlush),
                ReadLimits.DEFAULT,
                1L << 30,
                clock,
                (topic, queue, next) -> {
                    if (woken[0] != null) {
                        woken[0].arrived(topic, queue, next);
                    }
                });
        SendSettings sends = new SendSettings("cluster", "region", true, HOST, new WaitingRoom(DelayLevels.DEFAULT));
        Writability writability = new Writability("b", () -> permission, topic -> false);
        HostShares newTopics = new HostShares("topics", MAX_TOPICS, "mqadmin");
        Retrying retrying = new Retrying(store, topics, this, writability, sends, this, newTopics);
        SendStages stages = new SendStages(store::appendAll);
        stages.add(new PriorityStage());
        stages.add(new AbsentFeatures());
        stages.add(new DelayStage(sends::waiting));
        Sending sending = new Sending(
                store,
                topics,
                writability,
                retrying,
                sends,
                new Sending.Surroundings(clock, () -> maxMessageBytes, this, newTopics),
                new SendPath(new InflatedSends(1L << 30, 16 << 20), stages, topic -> {}));
        Path offsetDirectory = Path.of(folder.toString(), "offsets");
        offsetLog = new MasterLog(offsetDirectory, clock);
        offsets = offsetLog.start(() -> offsetLog.openOffsets(
                offsetDirectory.resolve("offsets.json"), FileOps.system(), new StoreQueues(store, topics), 1_000));
        clients = new Clients(
                ClientSettings.DEFAULT,
                clock,
                scheduler,
                Runnable::run,
                new GroupFixture.NoOpEvents(),
                new QueueLocks(clock, topics::find, false, MemoryAccount.unlimited()),
                group -> true);
        pulling = new Pulling(
                store,
                new PullRules("b", () -> (permission & 4) != 0, topics::find, this, settings),
                progress(),
                settings,
                clock,
                this,
                task -> disk.execute(task),
                new SqlFilters(task -> disk.execute(task), clock),
                new LongPolls(new LocalQueues(store), MemoryBudget.unlimited(), clock));
        woken[0] = pulling;
        pulling.start(scheduler);
        RequestTable.Builder table = RequestTable.builder();
        Executor counted = task -> {
            creations.incrementAndGet();
            creating.execute(task);
        };
        new SendHandlers(sending, retrying)
                .enter(
                        table,
                        counted,
                        task -> disk.execute(task),
                        new LogLimiter(clock, "sends", Duration.ofSeconds(10), 20));
        new ReplyHandlers(sending, requesters::get, clock).enter(table, counted);
        new PullHandlers(pulling).enter(table);
        dispatcher =
                new RequestDispatcher(table.build(), new LogLimiter(clock, "requests", Duration.ofSeconds(10), 20));
    }

    /** A broker's own adapter, with its refusals added to {@link #heard}. */
    private PullProgress progress() {
        StuckQueues stuck = new StuckQueues(
                clients,
                1_000,
                Duration.ZERO,
                new StuckQueues.Rules(topics::writeQueues, (group, topic) -> null),
                clock,
                MemoryAccount.unlimited());
        PullProgress real = new PulledOffsets(
                offsets,
                clients,
                stuck,
                new LogLimiter(clock, "commits", Duration.ofSeconds(10), 20),
                group -> groupExists());
        return (PullProgress) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PullProgress.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("refused")) {
                        heard.add("refused %s %s %s %s"
                                .formatted(arguments[0], arguments[1], arguments[2], arguments[4]));
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    /** Sends a request over the default connection and expects an immediate response. */
    public Reply ask(Request request) {
        CompletableFuture<Reply> answer = ask(request, client);
        if (!answer.isDone()) {
            throw new AssertionError(request + " is held");
        }
        return answer.join();
    }

    public CompletableFuture<Reply> ask(Request request, Connection from) {
        Command command = Command.request(request.spec().code(), 1, request.toExt(), request.body());
        return dispatcher.dispatch(from, command).thenApply(Reply::owned).toCompletableFuture();
    }

    /** A message to queue 0. */
    public static SendMessage message(String topic, String properties, String body) {
        return message(SendMessage.Form.SHORT, topic, 0, properties, bytes(body));
    }

    public static SendMessage message(
            SendMessage.Form form, String topic, int queue, String properties, ByteBuffer body) {
        boolean batch = form == SendMessage.Form.BATCH;
        return new SendMessage(
                form, "producers", topic, "TBW102", 4, queue, 0, 5, 7, properties, 0, false, null, batch, body);
    }

    /** Replaces the key {@code k} of a log's first message with NUL, which Apache RocketMQ accepts from producers. */
    public static void zeroKey(Path store) throws IOException {
        Path log = store.resolve("commitlog").resolve("00000000000000000000");
        int at = Files.readString(log, StandardCharsets.ISO_8859_1).indexOf("KEYS\u0001k\u0002");
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), at + "KEYS\u0001".length());
        }
    }

    public static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** All records of a queue, in order. */
    public List<MessageRecord> records(String topic, int queue) throws IOException {
        List<MessageRecord> all = new ArrayList<>();
        long at = store.minOffset(topic, queue);
        while (at < store.maxOffset(topic, queue)) {
            Found found = store.read(topic, queue, at, 32, 1 << 20, TagFilter.ALL);
            found.buffers().forEach(buffer -> all.addAll(records(buffer)));
            at = found.next();
            found.release();
        }
        return all;
    }

    /** The records that a body holds. */
    public static List<MessageRecord> records(ByteBuffer body) {
        List<MessageRecord> records = new ArrayList<>();
        int at = body.position();
        while (at < body.limit()) {
            MessageRecord record = MessageRecord.at(body, at, body.limit());
            if (record == null) {
                throw new AssertionError("no record at " + at);
            }
            records.add(record.copy());
            at += record.size();
        }
        return records;
    }

    public static String body(MessageRecord record) {
        return StandardCharsets.UTF_8.decode(record.body()).toString();
    }

    @Override
    public void close() {
        offsetLog.close();
        store.close();
        log.close();
    }

    @Override
    public Retry of(String group) {
        return retry;
    }

    @Override
    public Rights rightsOf(String group, String topic) {
        return rights;
    }

    @Override
    public @Nullable Subscribed subscribed(String group, String topic, long connectionId) {
        return subscriptions.get(connectionId);
    }

    /** A member on a connection wants some tags of every topic. */
    public void subscribe(long connectionId, String expression) {
        clients.positions().track("g", connectionId);
        subscriptions.put(connectionId, new Subscribed(true, false, true, 1, TagSelection.parse(expression)));
    }

    /** Fails the next lookup of a group. */
    public void failNext(RuntimeException why) {
        failure = why;
    }

    private boolean groupExists() {
        RuntimeException due = failure;
        if (due != null) {
            failure = null;
            throw due;
        }
        return true;
    }

    @Override
    public void stored(String topic, int queueId, int messages, int bytes) {
        heard.add("stored " + topic + " " + queueId + " " + messages + " " + bytes);
    }

    @Override
    public void given(String group, String topic, int queueId, int messages, int bytes) {
        // Tests check delivered messages in the responses.
    }

    @Override
    public void looked(boolean found, long nanos) {
        looks.incrementAndGet();
    }

    @Override
    public void sentBack(String group, String topic, boolean dead) {
        heard.add((dead ? "dead " : "back ") + group + " " + topic);
    }
}
