package io.pharos.broker.consume.lite;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.consume.pop.Attempts;
import io.pharos.broker.consume.pop.Holder;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.queue.LocalQueues;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.PausedGroups;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.Appended;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** A lite service on one thread, whose log records are confirmed, failed or lost when a test says so. */
final class LiteWorld implements LiteRules, AutoCloseable {
    static final String GROUP = "g";
    static final String TOPIC = "t";
    static final int MAX_RETRIES = 4;
    private static final Host HOST = Host.parse("127.0.0.1:1");

    final ManualClock clock = new ManualClock();
    private final Attempts attempts =
            new Attempts(clock, PausedGroups.NONE, topic -> CompletableFuture.completedFuture(0), 1_000);
    final Set<String> deadLetters = new HashSet<>();
    final Map<String, Long> counted = new HashMap<>();
    LiteService service;
    LiteGroup settings = new LiteGroup(TOPIC, false, false, false, 100, false);

    /** Whether messages are only on the disk, and whether reading them there fails. */
    boolean cold;

    boolean unreadable;

    /** Retention has deleted the messages before it, in each queue. */
    long minOffset;

    private final Path directory;
    private final MessageStore store;
    private final LongPolls polls;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Unconfirmed> unconfirmed = new ArrayDeque<>();
    private final List<Consumer<StateComponent>> sinceSnapshot = new ArrayList<>();
    private byte[] snapshot;
    private int incarnation;

    private record Unconfirmed(Consumer<StateComponent> record, CompletableFuture<Appended> future) {}

    LiteWorld(Path directory) throws IOException {
        this.directory = directory;
        store = MessageStore.open(
                StoreSettings.in(directory, HOST).withSizes(1 << 20, 1_000),
                ReadLimits.DEFAULT,
                1L << 30,
                clock,
                (topic, queueId, next) -> {});
        polls = new LongPolls(new Source(new LocalQueues(store)), MemoryBudget.unlimited(), clock);
        start();
    }

    private void start() throws IOException {
        int own = ++incarnation;
        StateWriter writer = new StateWriter() {
            @Override
            public CompletableFuture<Appended> commit(StateComponent component, byte[] change) {
                return own == incarnation
                        ? append(replica -> replica.apply(ByteBuffer.wrap(change), 0))
                        : new CompletableFuture<>();
            }

            private CompletableFuture<Appended> append(Consumer<StateComponent> record) {
                unconfirmed.add(new Unconfirmed(record, new CompletableFuture<>()));
                return unconfirmed.getLast().future;
            }

            @Override
            public CompletableFuture<Appended> append(Message message, boolean wait) {
                throw new AssertionError("the service appends no messages");
            }

            @Override
            public CompletableFuture<Void> applied() {
                return CompletableFuture.completedFuture(null);
            }
        };
        service = new LiteService(
                writer,
                polls,
                this,
                new LiteService.Setup(
                        directory.resolve("lite"),
                        clock,
                        tasks::add,
                        tasks::add,
                        MemoryBudget.unlimited(),
                        new LiteService.Meters(counter("expired"), counter("unconsumed"), counter("skipped")),
                        new LogLimiter(clock, "test", Duration.ofDays(1), 1),
                        component -> {}));
        service.component().restore(snapshot);
        sinceSnapshot.forEach(record -> record.accept(service.component()));
        service.start();
    }

    private ObjLongConsumer<String> counter(String name) {
        return (topic, count) -> counted.merge(name, count, Long::sum);
    }

    /** Appends a message, which is not confirmed yet. */
    void send(String name, String body, int queueId) {
        Message message = new Message(
                TOPIC,
                queueId,
                0,
                0,
                0,
                HOST,
                0,
                Origin.LITE.mark(0),
                MessageProperties.format(Map.of(LiteTopics.PROPERTY, name)),
                StandardCharsets.UTF_8.encode(body));
        MessageRecord record = store.recordAt(
                        store.append(message, false).join().physicalOffset(0))
                .orElseThrow();
        unconfirmed.add(new Unconfirmed(replica -> replica.observe(record, TOPIC), null));
    }

    CompletableFuture<LitePopped> pop(String client, int max, long invisibleMillis, long waitMillis, String attemptId) {
        return service.pop(
                new PopLiteMessage(client, GROUP, TOPIC, max, max, invisibleMillis, waitMillis, 0, attemptId, false),
                Holder.polling(new FakeConnection(1, clock)),
                () -> true);
    }

    CompletableFuture<List<String>> subscribe(LiteSubscription.Action action, String client, List<String> names) {
        return service.subscribe(new LiteSubscription(action, client, GROUP, TOPIC, names, null));
    }

    static AckMessage receipt(LitePopped popped, LitePopped.Delivery message) {
        return new AckMessage(
                GROUP,
                TOPIC,
                0,
                message.offset(),
                new PopReceipt(0, popped.popTime(), 0, 0, 0, "b", 0, message.offset()),
                message.name());
    }

    static String body(MessageRecord record) {
        return StandardCharsets.UTF_8.decode(record.body()).toString();
    }

    /** Applies the oldest unconfirmed record. */
    void confirm() {
        Unconfirmed next = unconfirmed.poll();
        if (next != null) {
            sinceSnapshot.add(next.record);
            next.record.accept(service.component());
            if (next.future != null) {
                next.future.complete(null);
            }
        }
    }

    /** Fails the newest commit. Its record either was never appended, or is confirmed later. */
    void failCommit(boolean appended) {
        Unconfirmed last = unconfirmed.peekLast();
        if (last != null && last.future != null) {
            if (!appended) {
                unconfirmed.removeLast();
            }
            last.future.completeExceptionally(new IOException("no replica responds"));
        }
    }

    void takeSnapshot() throws IOException {
        StateComponent.Snapshot captured = service.component().snapshot();
        snapshot = captured.encode();
        captured.stored();
        sinceSnapshot.clear();
    }

    /** Restarts, or fails over, with all messages and some of the unconfirmed changes. */
    void crash(int survivors) throws IOException {
        int left = survivors;
        for (Unconfirmed record : unconfirmed) {
            if (record.future == null || left-- > 0) {
                sinceSnapshot.add(record.record);
            }
        }
        unconfirmed.clear();
        service.stop();
        service.close();
        tasks.clear();
        start();
    }

    /** Runs all tasks and confirms all records. */
    void settle() {
        for (int steps = 0; !tasks.isEmpty() || !unconfirmed.isEmpty(); steps++) {
            assertThat(steps).as("the service comes to rest").isLessThan(1_000_000);
            confirm();
            runTask();
        }
    }

    <T> T settled(CompletableFuture<T> result) {
        settle();
        assertThat(result).isDone();
        return result.join();
    }

    void runTask() {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
    }

    @Override
    public LiteGroup consumer(String group, String topic) {
        return settings;
    }

    @Override
    public Map<String, LiteGroup> groupsOf(String topic) {
        return Map.of(GROUP, settings);
    }

    @Override
    public boolean isLiteGroup(String group) {
        return true;
    }

    @Override
    public TopicConfig topic(String name) {
        return new TopicConfig(
                name,
                2,
                2,
                6,
                0,
                false,
                "SINGLE_TAG",
                Map.of("message.type", "LITE", LiteTopics.EXPIRATION_ATTRIBUTE, "600"));
    }

    @Override
    public Attempts attempts() {
        return attempts;
    }

    @Override
    public int maxRetries(String group) {
        return MAX_RETRIES;
    }

    @Override
    public CompletionStage<?> deadLetter(String group, long physicalOffset, String host) {
        return CompletableFuture.runAsync(
                () -> deadLetters.add(body(store.recordAt(physicalOffset).orElseThrow())), tasks::add);
    }

    @Override
    public void notifyEvicted(NotifyUnsubscribeLite notice) {
        counted.merge("evicted " + notice.clientId(), 1L, Long::sum);
    }

    @Override
    public Limits limits() {
        return new Limits(
                150, Duration.ofMinutes(3).toMillis(), Duration.ofMinutes(15).toMillis());
    }

    @Override
    public void close() {
        service.close();
        store.close();
    }

    void holdClockJumps(Duration hold) {
        store.expiry().holdClockJumps(hold);
    }

    private final class Source implements QueueSource {
        private final QueueSource local;

        Source(QueueSource local) {
            this.local = local;
        }

        @Override
        public long expiryMillis(long wallMillis) {
            return local.expiryMillis(wallMillis);
        }

        @Override
        public ReadResult readNow(QueueRead read) throws IOException {
            if (read.offset() < minOffset) {
                return new ReadResult(
                        Found.Status.OFFSET_TOO_SMALL,
                        minOffset,
                        minOffset,
                        maxOffset(read.topic(), read.queueId()),
                        List.of(),
                        0,
                        0,
                        () -> {});
            }
            return cold ? null : local.readNow(read);
        }

        @Override
        public CompletableFuture<ReadResult> read(QueueRead read, Executor blocking) {
            return unreadable
                    ? CompletableFuture.failedFuture(new IOException("the bucket does not respond"))
                    : local.read(read, blocking);
        }

        @Override
        public long minOffset(String topic, int queueId) {
            return minOffset;
        }

        @Override
        public long maxOffset(String topic, int queueId) throws IOException {
            return local.maxOffset(topic, queueId);
        }

        @Override
        public boolean isUnopened(String topic, int queueId) {
            return false;
        }

        @Override
        public OptionalLong tagsCode(String topic, int queueId, long offset) {
            return OptionalLong.empty();
        }
    }
}
