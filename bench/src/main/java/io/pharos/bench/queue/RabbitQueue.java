package io.pharos.bench.queue;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.pharos.bench.load.Rotation;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.ProduceTarget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A RabbitMQ quorum queue, with publisher confirms and a prefetch of 250. Clients connect to the first node. */
final class RabbitQueue implements WorkQueue, ProduceTarget {
    private static final int PREFETCH = 250;

    private final RabbitNodes nodes;
    private final int copies;

    RabbitQueue(Path launcher, int copies) throws IOException {
        this.copies = copies;
        nodes = new RabbitNodes(launcher, copies);
        createTopics(List.of(TOPIC));
    }

    @Override
    public String label() {
        return "RabbitMQ";
    }

    @Override
    public List<Long> serverPids() {
        return nodes.pids();
    }

    @Override
    public void createTopics(List<String> topics) throws IOException {
        try (Connection connection = nodes.connect(0)) {
            Channel channel = connection.createChannel();
            for (String topic : topics) {
                channel.queueDeclare(
                        topic,
                        true,
                        false,
                        false,
                        Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", copies));
            }
        }
    }

    @Override
    public Sender sender(List<String> topics, List<String> keys) {
        try {
            return new ConfirmedSender(nodes.connect(0), new Rotation<>(topics));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static final class ConfirmedSender implements Sender {
        private final Connection connection;
        private final Channel channel;
        private final Rotation<String> topics;
        private final ConcurrentNavigableMap<Long, Consumer<@Nullable Throwable>> unconfirmed =
                new ConcurrentSkipListMap<>();

        ConfirmedSender(Connection connection, Rotation<String> topics) throws IOException {
            this.connection = connection;
            this.topics = topics;
            channel = connection.createChannel();
            channel.confirmSelect();
            channel.addConfirmListener(
                    (tag, multiple) -> settle(tag, multiple, null),
                    (tag, multiple) -> settle(tag, multiple, new IOException("RabbitMQ rejected a message")));
        }

        private void settle(long tag, boolean multiple, @Nullable Throwable failure) {
            var settled = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
            settled.values().forEach(callback -> callback.accept(failure));
            settled.clear();
        }

        @Override
        public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
            unconfirmed.put(channel.getNextPublishSeqNo(), callback);
            try {
                channel.basicPublish("", topics.next(), MessageProperties.PERSISTENT_BASIC, body.clone());
            } catch (IOException failure) {
                callback.accept(failure);
            }
        }

        @Override
        public void close() {
            connection.abort();
        }
    }

    @Override
    public ProduceTarget servers() {
        return this;
    }

    /** AMQP does not confirm an acknowledgement, so these workers wait for none. {@link #backlog} verifies them. */
    @Override
    public Workers startWorkers() {
        List<Connection> connections = new ArrayList<>();
        Map<String, Channel> consumers = new HashMap<>();
        return new Workers() {
            @Override
            public void drain(Tally tally) throws IOException {
                while (connections.size() < WORKERS) {
                    Connection connection = nodes.connect(0);
                    connections.add(connection);
                    Channel channel = connection.createChannel();
                    consumers.put(consume(channel, tally), channel);
                }
                tally.await();
            }

            // Unacknowledged messages return to the queue.
            @Override
            public void rest() throws IOException {
                // A channel under flow control holds acknowledgements back. Cancelling sends them, and closing does
                // not.
                for (Map.Entry<String, Channel> consumer : consumers.entrySet()) {
                    consumer.getValue().basicCancel(consumer.getKey());
                }
                consumers.clear();
                for (Connection connection : connections) {
                    connection.close();
                }
                connections.clear();
            }

            @Override
            public void close() {
                connections.forEach(Connection::abort);
            }
        };
    }

    /** Returns the consumer's tag. */
    private static String consume(Channel channel, Tally tally) throws IOException {
        channel.basicQos(PREFETCH);
        return channel.basicConsume(
                TOPIC,
                false,
                (consumer, delivery) -> {
                    int number = tally.received(ByteBuffer.wrap(delivery.getBody()));
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    tally.acknowledged(number);
                },
                consumer -> tally.fail(new IOException("RabbitMQ cancelled a consumer")));
    }

    @Override
    public BlockingSender startSender() throws IOException {
        Connection connection = nodes.connect(0);
        return new BlockingSender() {
            @Override
            public Consumer<byte[]> newLane() throws IOException {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                return body -> {
                    try {
                        channel.basicPublish("", TOPIC, MessageProperties.PERSISTENT_BASIC, body);
                        channel.waitForConfirmsOrDie(Machine.TIMEOUT.toMillis());
                    } catch (IOException | InterruptedException | TimeoutException failure) {
                        throw new IllegalStateException("a send failed", failure);
                    }
                };
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        };
    }

    @Override
    public long backlog() throws IOException {
        try (Connection connection = nodes.connect(0)) {
            return connection.createChannel().messageCount(TOPIC);
        }
    }

    @Override
    public long restartCold() throws IOException {
        return nodes.restartCold();
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }
}
