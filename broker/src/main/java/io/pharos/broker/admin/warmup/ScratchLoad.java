package io.pharos.broker.admin.warmup;

import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.pop.NamedPop;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The requests of producers and consumers, often enough that the JVM compiles their paths. Each method ends early once
 * {@code continues} is false. Not thread-safe.
 */
public final class ScratchLoad implements AutoCloseable {
    public static final String HOST = "127.0.0.1";

    private static final String BROKER_NAME = "warm-up";
    private static final String LIVE_TOPIC = "live";
    private static final String BACKLOG_TOPIC = "backlog";
    private static final int QUEUES = 8;
    private static final int SENDS_PER_ROUND = 32;
    private static final int TRAFFIC_ROUNDS = 2_000;
    private static final int BACKLOG_ROUNDS = 32;
    private static final int MESSAGES_PER_QUEUE = BACKLOG_ROUNDS * SENDS_PER_ROUND / QUEUES;
    private static final int BACKLOG_READERS = 32;
    private static final int SMALL_POP = 8;
    private static final int BULK_PULL = PullMessage.BULK | InnerBatch.PULL_FLAG | PullMessage.SUSPEND;
    private static final int MAX_PULL_BYTES = 64 * 1024;

    private final Clock clock;
    private final BooleanSupplier continues;

    /** Apache RocketMQ's clients write JSON headers, and Pharos's client binary ones. */
    private final ScratchConnection json;

    private final ScratchConnection binary;
    private long sent;
    private long pops;

    /** Connects to a broker that has the {@link #brokerSettings}. */
    public ScratchLoad(int port, @Nullable Credential user, Clock clock, BooleanSupplier continues) throws IOException {
        this.clock = clock;
        this.continues = continues;
        json = new ScratchConnection(port, SerializeType.JSON, user);
        binary = new ScratchConnection(port, SerializeType.ROCKETMQ, user);
    }

    /** A broker on a free loopback port, with small files. It creates the load's topics and groups when they are used. */
    public static Map<String, String> brokerSettings(Path directory) throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return Map.of(
                    "brokerName",
                    BROKER_NAME,
                    "storePathRootDir",
                    directory.toString(),
                    "bindAddress",
                    HOST,
                    "brokerIP1",
                    HOST,
                    "listenPort",
                    Integer.toString(probe.getLocalPort()),
                    "metricsPort",
                    "-1",
                    "mappedFileSizeCommitLog",
                    "33554432",
                    "mappedFileSizeConsumeQueue",
                    "200000",
                    "maxHashSlotNum",
                    "10000",
                    "maxIndexNum",
                    "200000");
        }
    }

    /** Consumers that keep up with their producers. */
    public void traffic() throws IOException {
        long[] pulled = new long[QUEUES];
        for (int round = 0; round < TRAFFIC_ROUNDS && continues.getAsBoolean(); round++) {
            ScratchConnection client = round % 2 == 0 ? json : binary;
            send(client, LIVE_TOPIC, i -> i % QUEUES);
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                pulled[queueId] = pull(client, LIVE_TOPIC, queueId, pulled[queueId]);
            }
            for (int left = SENDS_PER_ROUND; left > 0; ) {
                left -= pop(client, LIVE_TOPIC, "poppers");
            }
        }
    }

    /** Stores the messages for {@link #drainBacklog}. */
    public void storeBacklog() throws IOException {
        for (int round = 0; round < BACKLOG_ROUNDS && continues.getAsBoolean(); round++) {
            // A read of the first half finds neighboring records, and one of the second half scattered ones.
            int queueId = round % QUEUES;
            boolean isScattered = round >= BACKLOG_ROUNDS / 2;
            send(round % 2 == 0 ? json : binary, BACKLOG_TOPIC, i -> isScattered ? i % QUEUES : queueId);
        }
    }

    /** One group after another reads the backlog from its start. After a restart of the broker, that is the path of the disk. */
    public void drainBacklog() throws IOException {
        for (int reader = 0; reader < BACKLOG_READERS && continues.getAsBoolean(); reader++) {
            ScratchConnection client = reader % 8 == 1 ? json : binary;
            client.reconnect();
            for (int left = QUEUES * MESSAGES_PER_QUEUE; left > 0 && continues.getAsBoolean(); ) {
                left -= pop(client, BACKLOG_TOPIC, "workers" + reader);
            }
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                for (long offset = 0; offset < MESSAGES_PER_QUEUE && continues.getAsBoolean(); ) {
                    offset = pull(client, BACKLOG_TOPIC, queueId, offset);
                }
            }
        }
    }

    private void send(ScratchConnection client, String topic, IntUnaryOperator queueOfSend) throws IOException {
        List<Request> sends = new ArrayList<>();
        for (int i = 0; i < SENDS_PER_ROUND; i++) {
            sends.add(new SendMessage(
                    SendMessage.Form.SHORT,
                    "senders",
                    topic,
                    "TBW102",
                    QUEUES,
                    queueOfSend.applyAsInt(i),
                    0,
                    clock.wallMillis(),
                    0,
                    "UNIQ_KEY\1" + sent++ + "\2WAIT\1true\2TAGS\1tag\2",
                    0,
                    false,
                    null,
                    false,
                    ByteBuffer.allocate(256 << (i % 4))));
        }
        List<Command> unused = client.call(sends);
    }

    /** Returns the next offset. */
    private long pull(ScratchConnection client, String topic, int queueId, long offset) throws IOException {
        boolean isBulk = client.equals(binary);
        int flags = PullMessage.SUBSCRIPTION | (isBulk ? BULK_PULL : PullMessage.COMMIT);
        Command response = client.call(new PullMessage(
                false, "pullers", topic, queueId, offset, 32, flags, offset, 0, "*", 1, "TAG", MAX_PULL_BYTES));
        return PullMessage.Answer.from(response.ext()).nextOffset();
    }

    /** Receives and acknowledges as the client that writes this connection's headers. Returns the number of messages. */
    private int pop(ScratchConnection client, String topic, String group) throws IOException {
        boolean isBulk = client.equals(binary);
        // Small pops run the code for a request more often, and large ones the code for a large response.
        int messages = ++pops % 4 == 0 ? PopMessage.MAX_MESSAGES : SMALL_POP;
        PopMessage pop = new PopMessage(group, topic, -1, messages, 60_000, 0, 0, true, "TAG", "*", false, null);
        Command response = client.call(isBulk ? new NamedPop(new BulkPop(pop, messages), BROKER_NAME) : pop);
        PopMessage.Answer answer = PopMessage.Answer.from(response.ext());
        List<MessageRecord> records = Records.of(response.body());
        List<Request> acks = new ArrayList<>();
        if (isBulk) {
            acks.add(batchAck(topic, group, answer, records));
        } else {
            records.forEach(record -> acks.add(AckMessage.of(group, topic, answer.receipt(record, BROKER_NAME))));
        }
        List<Command> unused = client.call(acks);
        return records.size();
    }

    /** It has an entry for each queue. */
    private static BatchAck batchAck(
            String topic, String group, PopMessage.Answer answer, List<MessageRecord> records) {
        List<BatchAck.Entry> entries = new ArrayList<>();
        for (int from = 0, to = 0; from < records.size(); from = to) {
            MessageRecord first = records.get(from);
            List<Long> offsets = new ArrayList<>();
            for (; to < records.size() && records.get(to).queueId() == first.queueId(); to++) {
                offsets.add(records.get(to).queueOffset());
            }
            entries.add(new BatchAck.Entry(group, topic, BulkPop.receipt(answer, first, BROKER_NAME), offsets));
        }
        return new BatchAck(BROKER_NAME, entries);
    }

    @Override
    public void close() throws IOException {
        try (json) {
            binary.close();
        }
    }
}
