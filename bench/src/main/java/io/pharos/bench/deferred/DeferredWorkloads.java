package io.pharos.bench.deferred;

import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.load.Frame;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** The workloads of {@link DeferredBenchmark}. Each verifies what it measures. */
final class DeferredWorkloads {
    private static final int BODY_BYTES = 256;
    private static final int DUE_PER_SECOND = 5_000;
    private static final int PRODUCERS = 16;
    private static final int QUEUES = 4;
    private static final int FILTERED_MESSAGES = 100_000;
    private static final int SEND_PERIOD_MILLIS = 10;
    private static final int HOLD_MILLIS = 15_000;
    private static final String GROUP = "bench";

    /** A prime that divides no count, so that multiplying by it shuffles. */
    private static final long SHUFFLE = 1_000_003;

    private static final Duration FAR = Duration.ofHours(24);

    private final Broker broker;
    private final int warmUpSeconds;
    private final Runner runner;
    private final AtomicLong numbers = new AtomicLong();
    private final byte[] body = new byte[BODY_BYTES];
    private long received;
    private long committed;

    DeferredWorkloads(Broker broker, Runner runner, int warmUpSeconds) {
        this.runner = runner;
        this.broker = broker;
        this.warmUpSeconds = warmUpSeconds;
        new Random(1).nextBytes(body);
    }

    private SendMessage message(String topic, int queue, String name, Object value) {
        String key = "7F000001" + (1_000_000_000_000_000_000L + numbers.incrementAndGet());
        String properties = MessageProperties.format(
                Map.of("UNIQ_KEY", key, "PGROUP", GROUP, "TAGS", "TagA", name, value.toString()));
        return new SendMessage(
                SendMessage.Form.SHORT,
                GROUP,
                topic,
                "TBW102",
                QUEUES,
                queue,
                0,
                System.currentTimeMillis(),
                0,
                properties,
                0,
                false,
                null,
                false,
                ByteBuffer.wrap(body));
    }

    /** Adds timers that are due in one to two days, in random order. */
    void addFarTimers(BlockingConnection producer, int count) throws IOException {
        long first = System.currentTimeMillis() + FAR.toMillis();
        producer.sendAll(
                count, i -> message("far", 0, "TIMER_DELIVER_MS", first + numbers.get() * SHUFFLE % FAR.toMillis()));
    }

    /** Timers become due at a steady rate, while as many new ones arrive. */
    void timers(int pending) throws IOException {
        int total = (warmUpSeconds + runner.rounds() * runner.seconds()) * DUE_PER_SECOND;
        try (BlockingConnection producer = new BlockingConnection(broker.port())) {
            long begun = System.currentTimeMillis();
            int far = Math.max(total, pending - total);
            addFarTimers(producer, far);
            long now = System.currentTimeMillis();
            long start = now + 2 * (now - begun) * total / far + 2_000;
            producer.sendAll(
                    total,
                    i -> message("near", 0, "TIMER_DELIVER_MS", start + i * SHUFFLE % total * 1_000 / DUE_PER_SECOND));
            if (System.currentTimeMillis() > start) {
                throw new IOException("timers became due while they were being sent");
            }
            Machine.pause(Duration.ofMillis(start - System.currentTimeMillis()));
            AtomicBoolean done = new AtomicBoolean();
            CompletableFuture<Void> arrivals = inBackground(() -> {
                for (long next = start; !done.get(); next += SEND_PERIOD_MILLIS) {
                    Machine.pause(Duration.ofMillis(next - System.currentTimeMillis()));
                    addFarTimers(producer, DUE_PER_SECOND * SEND_PERIOD_MILLIS / 1_000);
                }
            });
            try (BlockingConnection consumer = new BlockingConnection(broker.port())) {
                measure("timers", turn -> receiveTimers(consumer, turn.seconds() * DUE_PER_SECOND));
            } finally {
                done.set(true);
                arrivals.join();
            }
        }
    }

    private Map<String, Double> receiveTimers(BlockingConnection consumer, int count) throws IOException {
        Histogram lateness = new Histogram(3);
        ProcessCost before = ProcessCost.of(broker.server().pid());
        long early = 0;
        long end = received + count;
        while (received < end) {
            Command response = consumer.call(new PullMessage(
                    false,
                    GROUP,
                    "near",
                    0,
                    received,
                    (int) Math.min(32, end - received),
                    PullMessage.SUBSCRIPTION | PullMessage.SUSPEND,
                    0,
                    HOLD_MILLIS,
                    "*",
                    0,
                    Subscription.TAG,
                    null));
            if (response.code() != ResponseCode.SUCCESS) {
                throw new IOException("after " + received + " timers, a pull got code " + response.code());
            }
            long now = System.currentTimeMillis();
            for (MessageRecord record : records(response)) {
                String due = MessageProperties.get(record.properties(), "TIMER_DELIVER_MS");
                long late = now - Long.parseLong(String.valueOf(due));
                early += late < 0 ? 1 : 0;
                lateness.recordValue(Math.max(0, late));
                received++;
            }
        }
        return Map.of(
                "server CPU us/message", cpuMicrosSince(before) / count,
                "median lateness ms", (double) lateness.getValueAtPercentile(50),
                "p99 lateness ms", (double) lateness.getValueAtPercentile(99),
                "early messages", (double) early);
    }

    /** Each producer waits for its half message, then commits one-way, as Apache's client does. */
    void transactions() throws IOException {
        measure("transactions", turn -> {
            ProcessCost before = ProcessCost.of(broker.server().pid());
            long start = System.nanoTime();
            long commits = commitFor(turn.seconds(), committed);
            committed += commits;
            return Map.of(
                    "commits/s",
                    commits * 1e9 / (System.nanoTime() - start),
                    "server CPU us/message",
                    cpuMicrosSince(before) / commits);
        });
    }

    /** Returns the number of commits, once all are readable. */
    private long commitFor(int duration, long earlier) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(duration);
        LongAdder commits = new LongAdder();
        IntStream.range(0, PRODUCERS)
                .mapToObj(index -> inBackground(() -> {
                    try (BlockingConnection producer = new BlockingConnection(broker.port())) {
                        while (System.nanoTime() - deadline < 0) {
                            SendMessage.Answer half = SendMessage.Answer.from(
                                    producer.callChecked(message("halves", index % QUEUES, "TRAN_MSG", "true"))
                                            .ext());
                            producer.oneWay(new EndTransaction(
                                    "halves",
                                    GROUP,
                                    half.queueOffset(),
                                    MessageId.parse(half.msgId()).physicalOffset(),
                                    SysFlag.COMMIT,
                                    false,
                                    String.valueOf(half.transactionId())));
                            commits.increment();
                        }
                        // The response shows that the broker has read the last commit.
                        producer.call(new GetMinOffset("halves", 0));
                    }
                }))
                .toList()
                .forEach(CompletableFuture::join);
        awaitReadable("halves", earlier + commits.sum());
        return commits.sum();
    }

    private void awaitReadable(String topic, long expected) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        long readable = 0;
        while (readable != expected) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(expected + " messages were sent, " + readable + " are readable");
            }
            Machine.pause(Duration.ofMillis(5));
            readable = 0;
            for (int queue = 0; queue < QUEUES; queue++) {
                readable += broker.maxOffset(topic, queue);
            }
        }
    }

    /** A group member repeatedly reads a queue through a filter that matches one message in a hundred. */
    void filter() throws IOException {
        try (BlockingConnection client = new BlockingConnection(broker.port())) {
            client.sendAll(FILTERED_MESSAGES, i -> message("filtered", 0, "n", i % 100));
            awaitReadable("filtered", FILTERED_MESSAGES);
            Subscription subscription = new Subscription(
                    "filtered", "n = 7 AND TAGS = 'TagA'", new TreeSet<>(), List.of(), 1, Subscription.SQL92, false);
            Membership membership = new Membership(
                    GROUP,
                    "CONSUME_PASSIVELY",
                    "CLUSTERING",
                    "CONSUME_FROM_FIRST_OFFSET",
                    false,
                    new TreeMap<>(Map.of("filtered", subscription)));
            client.callChecked(HeartBeat.of(
                    new HeartBeatBody("bench@1", new TreeSet<>(), new TreeMap<>(Map.of(GROUP, membership)), 0, false)));
            measure("filter", turn -> {
                ProcessCost before = ProcessCost.of(broker.server().pid());
                long scanned = scanFor(client, turn.seconds());
                return Map.of("server CPU us/scanned message", cpuMicrosSince(before) / scanned);
            });
        }
    }

    private long scanFor(BlockingConnection client, int duration) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(duration);
        long scanned = 0;
        for (; System.nanoTime() - deadline < 0; scanned += FILTERED_MESSAGES) {
            int matches = 0;
            for (long offset = 0; offset < FILTERED_MESSAGES; ) {
                Command response = client.call(new PullMessage(
                        false, GROUP, "filtered", 0, offset, 32, 0, 0, 0, null, 1, Subscription.SQL92, null));
                matches += records(response).size();
                offset = PullMessage.Answer.from(response.ext()).nextOffset();
            }
            if (matches != FILTERED_MESSAGES / 100) {
                throw new IOException("the filter matched " + matches + " messages");
            }
        }
        return scanned;
    }

    /** Kills the broker and times its start. */
    void restart(int pending) throws IOException {
        runner.measure("restart with " + pending + " pending", broker, WarmUp.NONE, turn -> {
            broker.crash(
                    new Server.StartupProbe(Frame.of(28, "", new byte[0]), "\"timerCongestNum\":\"" + pending + "\""));
            return broker.server().startFigures();
        });
    }

    private void measure(String workload, Runner.Load load) throws IOException {
        runner.measure(workload, broker, WarmUp.seconds(warmUpSeconds), load);
    }

    private double cpuMicrosSince(ProcessCost before) {
        return ProcessCost.of(broker.server().pid()).since(before).workNanos() / 1e3;
    }

    private static List<MessageRecord> records(Command response) throws IOException {
        List<MessageRecord> records = new ArrayList<>();
        ByteBuffer bytes = response.body();
        for (int at = bytes.position();
                at < bytes.limit();
                at += records.get(records.size() - 1).size()) {
            MessageRecord record = MessageRecord.at(bytes, at, bytes.limit());
            if (record == null) {
                throw new IOException("a pull returned a malformed record");
            }
            records.add(record);
        }
        return records;
    }

    private interface Task {
        void run() throws IOException;
    }

    private static CompletableFuture<Void> inBackground(Task task) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                },
                work -> new Thread(work, "load").start());
    }
}
