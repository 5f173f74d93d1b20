package io.pharos.bench.steady;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.pharos.bench.subject.KafkaSystem;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.ProduceTarget.Sender;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The Java clients of the compared systems. Settings that are not named here have their defaults. */
enum Client {
    KAFKA("Kafka"),
    NATS("NATS"),
    PHAROS("Pharos"),
    /** Pharos with the same linger time as Kafka. */
    PHAROS_LINGER("Pharos, linger"),
    /** Pharos with a pop listener. */
    PHAROS_POP("Pharos, pop");

    private static final Duration LINGER = Duration.ofMillis(1);

    /** Like a commit of offsets, one acknowledgment to NATS covers all earlier messages. */
    private static final int MESSAGES_PER_NATS_ACK = 500;

    final String label;

    Client(String label) {
        this.label = label;
    }

    /** A running consumer. */
    interface Listener {
        void stop() throws InterruptedException;
    }

    Sender sender(String address, String topic) throws IOException, InterruptedException {
        return switch (this) {
            case KAFKA ->
                KafkaSystem.sender(address, List.of(topic), List.of(), Map.of("linger.ms", LINGER.toMillis()));
            case NATS -> natsSender(Nats.connect(address), topic);
            case PHAROS, PHAROS_LINGER, PHAROS_POP ->
                PharosSystem.sender(
                        PharosClient.connect(address)
                                .producer()
                                .linger(this == PHAROS_LINGER ? LINGER : Duration.ZERO)
                                .start(),
                        List.of(topic),
                        List.of());
        };
    }

    /** Starts the only member of a new consumer group, which reads the topic from its start. */
    Listener listen(String address, String topic, String group, Consumer<byte[]> bodies)
            throws IOException, InterruptedException {
        return switch (this) {
            case KAFKA -> poll(KafkaSystem.receiver(address, topic, group), bodies);
            case NATS -> natsListener(Nats.connect(address), topic, group, bodies);
            case PHAROS, PHAROS_LINGER, PHAROS_POP ->
                pharosListener(PharosClient.connect(address), topic, group, bodies);
        };
    }

    private Listener pharosListener(PharosClient client, String topic, String group, Consumer<byte[]> bodies) {
        ConsumerBuilder builder = client.consumer(group).subscribe(topic).startFrom(StartPosition.EARLIEST);
        PushConsumer consumer = (this == PHAROS_POP ? builder.usePop(Duration.ofMinutes(1)) : builder)
                .listen(message -> bodies.accept(message.body()));
        return () -> {
            consumer.close();
            client.close();
        };
    }

    private static Listener poll(MessagingSystem.Receiver receiver, Consumer<byte[]> bodies) {
        AtomicBoolean stopped = new AtomicBoolean();
        Thread thread = new Thread(() -> {
            try (receiver) {
                while (!stopped.get()) {
                    receiver.poll(Duration.ofMillis(100), bodies);
                }
            }
        });
        thread.start();
        return () -> {
            stopped.set(true);
            thread.join();
        };
    }

    private static Sender natsSender(Connection connection, String topic) throws IOException {
        JetStream stream = connection.jetStream();
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                var unused = stream.publishAsync(topic, body.clone())
                        .whenComplete((stored, failure) -> callback.accept(failure));
            }

            @Override
            public void close() {
                try {
                    connection.close();
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
            }
        };
    }

    private static Listener natsListener(Connection connection, String topic, String group, Consumer<byte[]> bodies)
            throws IOException {
        AtomicLong received = new AtomicLong();
        ConsumerConfiguration settings = ConsumerConfiguration.builder()
                .durable(group)
                .ackPolicy(AckPolicy.All)
                .ackWait(Duration.ofHours(1))
                .maxAckPending(-1)
                .build();
        try {
            var unused = connection
                    .getStreamContext(topic)
                    .createOrUpdateConsumer(settings)
                    .consume(message -> {
                        bodies.accept(message.getData());
                        if (received.incrementAndGet() % MESSAGES_PER_NATS_ACK == 0) {
                            message.ack();
                        }
                    });
        } catch (JetStreamApiException refused) {
            throw new IOException(refused);
        }
        return connection::close;
    }
}
