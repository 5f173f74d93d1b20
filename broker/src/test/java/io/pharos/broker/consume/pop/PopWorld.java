package io.pharos.broker.consume.pop;

import io.pharos.base.FileOps;
import io.pharos.broker.MasterLog;
import io.pharos.broker.client.filter.SqlFilters;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.PullOwners;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.queue.LocalQueues;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.QueueBounds;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A pop service on one thread, whose log records are confirmed, failed or lost when a test says so. */
final class PopWorld implements StateWriter, PopRules, QueueBounds, AutoCloseable {
    static final String GROUP = "g";
    static final String TOPIC = "t";
    static final int QUEUES = 3;
    static final int MAX_RETRIES = 5;

    private static final Host HOST = Host.parse("127.0.0.1:1");

    final ManualClock clock = new ManualClock();
    final ManualScheduler timer = new ManualScheduler(clock);
    final Deque<Runnable> tasks = new ArrayDeque<>();
    final Set<String> deadLetters = new HashSet<>();
    final List<GroupQueue> retryQueues = new ArrayList<>();
    final Offsets offsets;
    final MessageStore store;
    final LongPolls polls;
    PopService service;
    int maxRetries = MAX_RETRIES;
    boolean assignsPop;
    int brokerRank;
    boolean isTopicOrdered;
    PullOwners owners = PullOwners.NONE;
    boolean isSetToPull;
    GroupConfig group = GroupConfig.of(GROUP);

    private final MasterLog offsetLog;
    private final PopService.Limits limits;
    private final Deque<Unconfirmed> unconfirmed = new ArrayDeque<>();
    private final List<ByteBuffer> sinceSnapshot = new ArrayList<>();
    private byte[] snapshot;
    private int incarnation;

    private record Unconfirmed(ByteBuffer change, CompletableFuture<Appended> future) {}

    PopWorld(Path directory, PopService.Limits limits) throws IOException {
        this.limits = limits;
        store = MessageStore.open(
                StoreSettings.in(directory, HOST).withSizes(1 << 20, 1_000),
                ReadLimits.DEFAULT,
                1L << 30,
                clock,
                (topic, queueId, next) -> arrived(topic, queueId, next));
        polls = new LongPolls(new LocalQueues(store), MemoryBudget.unlimited(), clock);
        polls.start(timer);
        offsetLog = new MasterLog(directory.resolve("offsets"), clock);
        offsets = offsetLog.start(
                () -> offsetLog.openOffsets(directory.resolve("offsets.json"), FileOps.system(), this, 1_000));
        start();
    }

    private void arrived(String topic, int queueId, long next) {
        polls.arrived(topic, queueId, next);
    }

    static String idOf(MessageRecord record) {
        return record.queueId() + "/" + record.queueOffset();
    }

    private void start() throws IOException {
        int own = ++incarnation;
        StateWriter fenced = new StateWriter() {
            @Override
            public CompletableFuture<Appended> commit(StateComponent component, byte[] change) {
                return own == incarnation ? PopWorld.this.commit(component, change) : new CompletableFuture<>();
            }

            @Override
            public CompletableFuture<Appended> append(Message message, boolean wait) {
                return PopWorld.this.append(message, wait);
            }

            @Override
            public CompletableFuture<Void> applied() {
                return PopWorld.this.applied();
            }
        };
        service = newService(fenced);
        service.start();
    }

    /** A service with the state that the snapshot and the confirmed records give. */
    PopService newService(StateWriter writer) throws IOException {
        PopService fresh = new PopService(
                store,
                polls,
                writer,
                offsets,
                this,
                new PopService.Setup(
                        clock,
                        tasks::add,
                        timer,
                        tasks::add,
                        new SqlFilters(tasks::add, clock),
                        limits,
                        new LogLimiter(clock, "test", Duration.ofSeconds(1), 1)));
        fresh.component().restore(snapshot);
        sinceSnapshot.forEach(change -> fresh.component().apply(change, 0));
        return fresh;
    }

    /** Returns the message's id. */
    String send(int queueId, String tag) {
        return send(TOPIC, queueId, tag);
    }

    String send(String topic, int queueId, String tag) {
        return send(topic, queueId, Map.of("TAGS", tag));
    }

    String send(String topic, int queueId, Map<String, String> properties) {
        Message message = new Message(
                topic, queueId, 0, 0, 0, HOST, 0, 0, MessageProperties.format(properties), ByteBuffer.allocate(1));
        return queueId + "/" + store.append(message, false).join().queueOffset();
    }

    /** Applies the oldest unconfirmed record. */
    void confirm() {
        Unconfirmed next = unconfirmed.poll();
        if (next != null) {
            sinceSnapshot.add(next.change);
            service.component().apply(next.change, 0);
            next.future.complete(null);
        }
    }

    /** Fails the newest commit. Its record either was never appended, or is confirmed later. */
    void failCommit(boolean appended) {
        Unconfirmed last = appended ? unconfirmed.peekLast() : unconfirmed.pollLast();
        if (last != null) {
            last.future.completeExceptionally(new IOException("no replica responds"));
        }
    }

    void takeSnapshot() throws IOException {
        snapshot = service.component().snapshot().encode();
        sinceSnapshot.clear();
    }

    /** Restarts, or fails over, with some of the unconfirmed records. */
    void crash(int survivors) throws IOException {
        unconfirmed.stream().limit(survivors).forEach(record -> sinceSnapshot.add(record.change));
        unconfirmed.clear();
        service.stop();
        tasks.clear();
        start();
    }

    /** Runs all tasks and confirms all records. */
    void settle() {
        while (!tasks.isEmpty() || !unconfirmed.isEmpty()) {
            confirm();
            runTask();
        }
    }

    /** An unordered pop by a client that has had the topic for some time, with an invisible time of 10 s. */
    CompletableFuture<Popped> pop(String client, long ageMillis, int max, long waitMillis) {
        return pop(new Holder(client, Holder.Kind.POLLING, new FakeConnection(1, clock)), ageMillis, max, waitMillis);
    }

    CompletableFuture<Popped> pop(Holder holder, long ageMillis, int max, long waitMillis) {
        CompletableFuture<Popped> result = service.pop(
                new PopMessage(
                        GROUP,
                        TOPIC,
                        -1,
                        Math.min(max, 32),
                        10_000,
                        waitMillis,
                        0,
                        true,
                        null,
                        null,
                        PopMode.ordersQueues(group),
                        null),
                max,
                holder,
                () -> true,
                () -> new PopClient(holder.id(), ageMillis));
        settle();
        return result;
    }

    /** Acknowledges a whole pop, and returns the ids of its messages. */
    List<String> ack(Popped popped) {
        List<CompletableFuture<Void>> results = popped.deliveries().stream()
                .map(one -> service.addAck(one.queue(), List.of(one.record().queueOffset()), popped.popTime()))
                .toList();
        service.flush();
        settle();
        results.forEach(CompletableFuture::join);
        return idsOf(popped);
    }

    static List<String> idsOf(Popped popped) {
        return popped.deliveries().stream().map(one -> idOf(one.record())).toList();
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            timer.advance(Duration.ofSeconds(1));
            settle();
        }
    }

    void runTask() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
    }

    @Override
    public CompletableFuture<Appended> commit(StateComponent component, byte[] change) {
        unconfirmed.add(new Unconfirmed(ByteBuffer.wrap(change), new CompletableFuture<>()));
        return unconfirmed.getLast().future;
    }

    @Override
    public CompletableFuture<Appended> append(Message message, boolean wait) {
        throw new AssertionError("pop appends no messages");
    }

    @Override
    public CompletableFuture<Void> applied() {
        throw new AssertionError("pop waits for its own records only");
    }

    @Override
    public List<GroupQueue> queues(String group, String topic, int queueId) {
        return Stream.concat(
                        IntStream.range(0, QUEUES).mapToObj(id -> new GroupQueue(group, topic, id)),
                        retryQueues.stream())
                .toList();
    }

    @Override
    public GroupConfig settingsOf(String name) {
        return group;
    }

    @Override
    public boolean isSetToPull(String group, String topic) {
        return isSetToPull;
    }

    @Override
    public PullOwners pullOwners() {
        return owners;
    }

    @Override
    public int maxRetries(String group) {
        return maxRetries;
    }

    @Override
    public boolean assignsPop(String group, String topic) {
        return assignsPop;
    }

    @Override
    public boolean isOrdered(String topic) {
        return isTopicOrdered;
    }

    @Override
    public CompletableFuture<Integer> brokerRank(String topic) {
        return CompletableFuture.completedFuture(brokerRank);
    }

    @Override
    public CompletionStage<?> deadLetter(String group, long physicalOffset, String host) {
        return CompletableFuture.runAsync(
                () -> deadLetters.add(idOf(store.recordAt(physicalOffset).orElseThrow())), tasks::add);
    }

    @Override
    public boolean isUnopened(String topic, int queueId) {
        return false;
    }

    @Override
    public long minOffset(String topic, int queueId) {
        return 0;
    }

    @Override
    public long maxOffset(String topic, int queueId) {
        try {
            return store.maxOffset(topic, queueId);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public long endAtStart(String topic, int queueId) {
        return 0;
    }

    @Override
    public boolean exists(String topic, int queueId) {
        return true;
    }

    @Override
    public void close() {
        offsetLog.close();
        store.close();
    }
}
