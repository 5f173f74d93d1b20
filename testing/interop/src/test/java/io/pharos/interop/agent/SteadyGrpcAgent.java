package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * A {@link SteadyLoad} on the topics and groups {@code tasks} and {@code events}. A retry waits for {@code retry.seconds}. The command
 * {@code keyed} starts a second group of events, and {@code remind BODY} sends a timed task. The argument is the endpoint.
 */
public final class SteadyGrpcAgent {
    private static final Duration RETRY = Duration.ofSeconds(Long.getLong("retry.seconds"));

    private final SteadyLoad load = new SteadyLoad();
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration connection;
    private final Producer producer;

    private SteadyGrpcAgent(String endpoint) throws ClientException {
        connection = ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .setRequestTimeout(Duration.ofSeconds(30))
                .build();
        producer =
                provider.newProducerBuilder().setClientConfiguration(connection).build();
    }

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        SteadyGrpcAgent agent = new SteadyGrpcAgent(arguments[0]);
        agent.start();
        Agent.serve(agent::carryOut);
    }

    private void start() throws ClientException {
        consume("tasks", "tasks");
        consume("events", "events");
        load.send("tasks", (body, key) -> producer.send(message("tasks", body).build()));
        load.send(
                "events",
                (body, key) -> producer.send(
                        message("events", body).setMessageGroup("key" + key).build()));
    }

    private MessageBuilder message(String topic, String body) {
        return provider.newMessageBuilder().setTopic(topic).setBody(body.getBytes(UTF_8));
    }

    private void consume(String group, String topic) throws ClientException {
        SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                .setClientConfiguration(connection)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setAwaitDuration(Duration.ofSeconds(1))
                .build();
        SteadyLoad.inBackground(() -> {
            while (true) {
                try {
                    for (MessageView message : consumer.receive(32, Duration.ofSeconds(10))) {
                        handle(consumer, message);
                    }
                } catch (ClientException | RuntimeException failure) {
                    // An application goes on too.
                    LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                }
            }
        });
    }

    private void handle(SimpleConsumer consumer, MessageView message) throws ClientException {
        String body = UTF_8.decode(message.getBody()).toString();
        if (body.startsWith("events")) {
            load.workInOrder(consumer.getConsumerGroup(), body);
        } else if (!load.work(body)) {
            consumer.changeInvisibleDuration(message, RETRY);
            return;
        }
        consumer.ack(message);
    }

    private List<String> carryOut(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "keyed" -> consume("keyed", "events");
            case "remind" ->
                producer.send(message("tasks", words.get(1))
                        .setDeliveryTimestamp(System.currentTimeMillis() + RETRY.toMillis())
                        .build());
            default -> {
                return load.carryOut(words.get(0));
            }
        }
        return List.of();
    }
}
