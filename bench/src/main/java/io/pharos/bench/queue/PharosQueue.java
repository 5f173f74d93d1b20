package io.pharos.bench.queue;

import io.pharos.admin.PharosAdmin;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.ProduceTarget;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.spring.PharosListener;
import io.pharos.spring.PharosListenerRegistry;
import io.pharos.spring.autoconfigure.PharosAutoConfiguration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** A Pharos topic that a group pops from. */
final class PharosQueue implements WorkQueue {
    static final Duration INVISIBLE = Duration.ofMinutes(1);

    private static final Duration WAIT = Duration.ofMillis(100);

    private final PharosSystem pharos;
    private final Client client;
    private final boolean overlaps;
    private final int grpcPort = Machine.freePort();

    /** How the workers receive. */
    enum Client {
        /** {@code ackAndReceive} of 32 messages; with overlap, {@code receive} and {@code ackAsync}. */
        RECEIVE_32,
        /** The same with as many messages as a poll of Kafka. */
        RECEIVE_500,
        /** The starter's pop listener with four threads. */
        STARTER,
        /** Apache RocketMQ's gRPC client for Java, with a {@code SimpleConsumer}. */
        GRPC
    }

    /** The container acknowledges a message after the call, which {@link #backlog} verifies. */
    static final class Listener {
        private volatile Tally tally = new Tally(0);

        @PharosListener(topics = TOPIC, group = GROUP, pop = true, concurrency = "" + WORKERS, autoStartup = "false")
        void work(byte[] body) {
            tally.acknowledged(tally.received(ByteBuffer.wrap(body)));
        }
    }

    PharosQueue(Path launcher, int copies, boolean syncFlush, Client client, boolean overlaps) throws IOException {
        this.overlaps = overlaps;
        this.client = client;
        Map<String, String> settings = new HashMap<>(Map.of("flushDiskType", syncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH"));
        if (client == Client.GRPC) {
            settings.putAll(Map.of("grpcServerPort", Integer.toString(grpcPort), "brokerIP1", "127.0.0.1"));
        }
        pharos =
                copies > 1 ? PharosSystem.withCopies(launcher, copies, settings) : new PharosSystem(launcher, settings);
        pharos.createTopic(TOPIC);
        // The first pop sets the group's offsets. A gRPC consumer would start at the end of the first backlog.
        try (PopConsumer first = consumer()) {
            var unused = first.receive(1, INVISIBLE, Duration.ZERO);
        }
    }

    private PopConsumer consumer() {
        return pharos.client().consumer(GROUP).subscribe(TOPIC).startPopping();
    }

    @Override
    public ProduceTarget servers() {
        return pharos;
    }

    @Override
    public Workers startWorkers() throws IOException {
        return switch (client) {
            case RECEIVE_32 -> receivers(32);
            case RECEIVE_500 -> receivers(500);
            case STARTER -> starter();
            case GRPC -> new GrpcQueueClients(grpcPort).startSimpleConsumers(TOPIC, GROUP, 32);
        };
    }

    private Workers receivers(int maxMessages) {
        PollingWorkers workers = new PollingWorkers();
        for (int i = 0; i < WORKERS; i++) {
            PopConsumer consumer = consumer();
            workers.add(
                    consumer::close,
                    overlaps
                            ? tally -> poll(consumer, maxMessages, true, tally)
                            : tally -> drain(consumer, maxMessages, tally));
        }
        return workers;
    }

    /** Returns when no message is waiting. */
    private static void drain(PopConsumer consumer, int maxMessages, Tally tally) {
        List<PoppedMessage> messages = consumer.receive(maxMessages, INVISIBLE, WAIT);
        while (!messages.isEmpty()) {
            int[] numbers = messages.stream()
                    .mapToInt(popped ->
                            tally.received(ByteBuffer.wrap(popped.message().body())))
                    .toArray();
            messages = consumer.ackAndReceive(messages, maxMessages, INVISIBLE, Duration.ZERO);
            Arrays.stream(numbers).forEach(tally::acknowledged);
        }
    }

    /** With {@code overlaps}, it does not wait for the confirmations. */
    static void poll(PopConsumer consumer, int maxMessages, boolean overlaps, Tally tally) {
        List<PoppedMessage> messages = consumer.receive(maxMessages, INVISIBLE, WAIT);
        int[] numbers = new int[messages.size()];
        CompletableFuture<?>[] confirmations = new CompletableFuture<?>[messages.size()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] =
                    tally.received(ByteBuffer.wrap(messages.get(i).message().body()));
            confirmations[i] = consumer.ackAsync(messages.get(i));
        }
        CompletableFuture<Void> confirmed = CompletableFuture.allOf(confirmations)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        tally.fail(failure);
                        return;
                    }
                    for (int number : numbers) {
                        tally.acknowledged(number);
                    }
                });
        if (!overlaps) {
            confirmed.join();
        }
    }

    private Workers starter() {
        Listener listener = new Listener();
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("bench", Map.of("pharos.name-server", pharos.address())));
        context.register(PharosAutoConfiguration.class);
        context.registerBean(Listener.class, () -> listener);
        context.refresh();
        PharosListenerRegistry registry = context.getBean(PharosListenerRegistry.class);
        return new Workers() {
            @Override
            public void drain(Tally tally) throws IOException {
                listener.tally = tally;
                registry.start(GROUP);
                tally.await();
            }

            @Override
            public void rest() {
                registry.stop(GROUP);
            }

            @Override
            public void close() {
                context.close();
            }
        };
    }

    @Override
    public BlockingSender startSender() throws IOException {
        if (client == Client.GRPC) {
            return new GrpcQueueClients(grpcPort).startSender();
        }
        Producer producer =
                pharos.client().producer().compression(Compression.NONE).start();
        return new BlockingSender() {
            @Override
            public Consumer<byte[]> newLane() {
                return body -> producer.send(Message.of(TOPIC, body));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public long backlog() {
        try (PharosAdmin admin = PharosAdmin.connect(pharos.address())) {
            return admin.groups().describe(GROUP).lag().orElseThrow();
        }
    }

    @Override
    public long restartCold() throws IOException {
        return pharos.restartCold();
    }
}
