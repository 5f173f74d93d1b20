package io.pharos.bench.developer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.subject.Broker;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The loads of {@link DeveloperBenchmark} on one broker. Each verifies what it measures. */
final class DeveloperWorkloads {
    static final int BATCH = 32;

    private static final int BODY_BYTES = 256;
    private static final int QUEUES = 4;
    private static final int CONNECTIONS = 4;
    private static final int REQUESTS_PER_STEP = 1_024;
    private static final String TOPIC = "orders";

    private final Broker broker;
    private final byte[] body = new byte[BODY_BYTES];
    private final AtomicLong sent = new AtomicLong();

    DeveloperWorkloads(Broker broker, boolean deduplicated) throws IOException {
        this.broker = broker;
        new Random(1).nextBytes(body);
        Map<String, String> attributes = deduplicated ? Map.of("+dedup.window", "2h") : Map.of();
        try (BlockingConnection admin = new BlockingConnection(broker.port())) {
            admin.callChecked(new CreateTopic(
                    new TopicConfig(TOPIC, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", attributes), "TBW102", null));
        }
    }

    private static String id(long number) {
        return "7F000001C0DE0" + (1_000_000_000_000_000_000L + number);
    }

    private SendMessage request(long first, int messages) {
        String properties = messages == 1 ? MessageProperties.format(Map.of("UNIQ_KEY", id(first))) : "";
        ByteBuffer payload = messages == 1 ? ByteBuffer.wrap(body) : batch(first, messages);
        SendMessage.Form form = messages == 1 ? SendMessage.Form.SHORT : SendMessage.Form.BATCH;
        int queue = (int) (first / messages % QUEUES);
        return new SendMessage(
                form,
                "bench",
                TOPIC,
                "TBW102",
                QUEUES,
                queue,
                0,
                1,
                0,
                properties,
                0,
                false,
                null,
                messages > 1,
                payload);
    }

    private ByteBuffer batch(long first, int messages) {
        ByteBuffer all = ByteBuffer.allocate(messages * (BODY_BYTES + 80));
        for (int i = 0; i < messages; i++) {
            byte[] properties = ("UNIQ_KEY\1" + id(first + i) + "\2").getBytes(UTF_8);
            all.putInt(22 + body.length + properties.length).putInt(0).putInt(0).putInt(0);
            all.putInt(body.length)
                    .put(body)
                    .putShort((short) properties.length)
                    .put(properties);
        }
        return all.flip();
    }

    /** Sends new ids over pipelined connections while a condition holds. */
    private void sendWhile(int batch, BooleanSupplier more) throws IOException {
        int requests = Math.max(1, REQUESTS_PER_STEP / batch);
        IntStream.range(0, CONNECTIONS)
                .mapToObj(index -> CompletableFuture.runAsync(
                        () -> {
                            try (BlockingConnection producer = new BlockingConnection(broker.port())) {
                                while (more.getAsBoolean()) {
                                    long first = sent.getAndAdd((long) requests * batch);
                                    producer.sendAll(requests, i -> request(first + (long) i * batch, batch));
                                }
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        },
                        work -> new Thread(work, "load").start()))
                .toList()
                .forEach(CompletableFuture::join);
        requireStored();
    }

    private void requireStored() throws IOException {
        long stored = 0;
        for (int queue = 0; queue < QUEUES; queue++) {
            stored += broker.maxOffset(TOPIC, queue);
        }
        if (stored != sent.get()) {
            throw new IOException(sent + " ids were sent, and " + stored + " messages are stored");
        }
    }

    Map<String, Double> produce(int batch, int seconds) throws IOException {
        ProcessCost cost = ProcessCost.of(broker.server().pid());
        long before = sent.get();
        long start = System.nanoTime();
        sendWhile(batch, () -> System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds));
        long count = sent.get() - before;
        return Map.of(
                "messages/s",
                count * 1e9 / (System.nanoTime() - start),
                "server CPU us/message",
                ProcessCost.of(broker.server().pid()).since(cost).workNanos() / 1e3 / count);
    }

    /** Sends the oldest and the newest ids again. */
    void requireDuplicatesDropped() throws IOException {
        try (BlockingConnection producer = new BlockingConnection(broker.port())) {
            producer.callChecked(request(0, BATCH));
            producer.callChecked(request(sent.get() - BATCH, BATCH));
        }
        requireStored();
    }
}
