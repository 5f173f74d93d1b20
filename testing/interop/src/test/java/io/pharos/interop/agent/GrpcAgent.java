package io.pharos.interop.agent;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.impl.producer.SendReceiptImpl;

/**
 * Apache RocketMQ's gRPC client for Java at its default settings, unless {@code request.millis} sets the request
 * timeout. The commands are those of {@code GrpcClient}.
 */
public final class GrpcAgent {
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration connection;
    private final Producer producer;
    private final LiteOrders lite;
    private final Map<String, List<String>> pushed = new HashMap<>();
    private final Map<String, List<String>> arrivals = new ConcurrentHashMap<>();

    /** The body of the transaction that is being committed or rolled back. A check must not overtake that call. */
    private volatile String ending = "";

    private GrpcAgent(String endpoint) throws ClientException {
        ClientConfigurationBuilder builder = configuration(endpoint);
        Optional.ofNullable(Long.getLong("request.millis"))
                .map(Duration::ofMillis)
                .ifPresent(builder::setRequestTimeout);
        connection = builder.build();
        producer = provider.newProducerBuilder()
                .setClientConfiguration(connection)
                .setTransactionChecker(message -> ending.contentEquals(StandardCharsets.UTF_8.decode(message.getBody()))
                        ? TransactionResolution.UNKNOWN
                        : TransactionResolution.COMMIT)
                .build();
        lite = new LiteOrders(connection, producer);
    }

    /** It signs if the system properties {@code access.key} and {@code secret.key} are set. */
    private static ClientConfigurationBuilder configuration(String endpoint) {
        ClientConfigurationBuilder builder = ClientConfiguration.newBuilder().setEndpoints(endpoint);
        String user = System.getProperty("access.key");
        return user == null
                ? builder
                : builder.setCredentialProvider(
                        new StaticSessionCredentialsProvider(user, System.getProperty("secret.key")));
    }

    public static void main(String[] args) throws Exception {
        warmUp(args[0]);
        Agent.serve(new GrpcAgent(args[0])::carryOut);
    }

    /** On a busy machine, loading gRPC and TLS on both sides takes longer than the default request timeout of 3 s. */
    private static void warmUp(String endpoint) throws Exception {
        ClientConfiguration patient =
                configuration(endpoint).setRequestTimeout(Duration.ofMinutes(1)).build();
        try {
            ClientServiceProvider.loadService()
                    .newProducerBuilder()
                    .setClientConfiguration(patient)
                    .setTopics("warm-up")
                    .build()
                    .close();
        } catch (IllegalStateException noSuchTopic) {
            // The refusal has made the round trip too.
        }
    }

    private List<String> carryOut(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "send" -> {
                return List.of(send(words.get(1), words.get(2), words.get(3), words.get(4), words.get(5)));
            }
            case "receive" -> {
                return receive(words.get(1), words.get(2), words.get(3), Integer.parseInt(words.get(4)), words.get(5));
            }
            case "pushed" -> {
                return List.copyOf(pushed.get(words.get(1)));
            }
            case "arrivals" -> {
                return List.copyOf(arrivalsOf(words.get(1)));
            }
            case "lite" -> {
                return lite.carryOut(words.subList(1, words.size()));
            }
            case "recall" -> producer.recallMessage(words.get(1), words.get(2));
            case "transact" -> transact(words.get(1), words.get(2), words.get(3));
            case "prioritize" ->
                producer.send(message(words.get(1), words.get(2))
                        .setPriority(Integer.parseInt(words.get(3)))
                        .build());
            case "timer" ->
                producer.send(message(words.get(1), words.get(2))
                        .addProperty("PHAROS_TIMER_NAME", words.get(3))
                        .setDeliveryTimestamp(Long.parseLong(words.get(4)))
                        .build());
            case "consume" -> consume(words.get(1), words.get(2));
            case "push" -> push(words.get(1), words.get(2));
            default -> throw new IllegalArgumentException(words.toString());
        }
        return List.of();
    }

    private MessageBuilder message(String topic, String body) {
        return provider.newMessageBuilder().setTopic(topic).setBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private String send(String topic, String body, String tag, String group, String deliverAt) throws ClientException {
        MessageBuilder message =
                message(topic, body).setTag(tag).setKeys("k1", "k2").addProperty("color", tag);
        if (!group.isEmpty()) {
            message.setMessageGroup(group);
        }
        if (!deliverAt.isEmpty()) {
            message.setDeliveryTimestamp(Long.parseLong(deliverAt));
        }
        return ((SendReceiptImpl) producer.send(message.build())).getRecallHandle();
    }

    private void transact(String topic, String body, String end) throws ClientException {
        ending = end.equals("commit") || end.equals("rollback") ? body : "";
        Transaction transaction = producer.beginTransaction();
        producer.send(message(topic, body).build(), transaction);
        if (end.equals("commit")) {
            transaction.commit();
        } else if (end.equals("rollback")) {
            transaction.rollback();
        }
        ending = "";
    }

    private List<String> receive(String group, String topic, String filter, int count, String retry) throws Exception {
        FilterExpressionType type = filter.contains("=") ? FilterExpressionType.SQL92 : FilterExpressionType.TAG;
        List<String> seen = new ArrayList<>();
        try (SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                .setClientConfiguration(connection)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, new FilterExpression(filter, type)))
                // Apache RocketMQ's proxy refuses less than 5 s.
                .setAwaitDuration(Duration.ofMillis(Long.getLong("await.millis", 500)))
                .build()) {
            while (seen.size() < count) {
                for (MessageView message : consumer.receive(16, Duration.ofMinutes(1))) {
                    seen.add(describe(message));
                    if (retry.equals("retry") && message.getDeliveryAttempt() == 1) {
                        consumer.changeInvisibleDuration(message, Duration.ofMillis(100));
                    } else {
                        consumer.ack(message);
                    }
                }
            }
        }
        return seen;
    }

    private List<String> arrivalsOf(String group) {
        return arrivals.computeIfAbsent(group, name -> new CopyOnWriteArrayList<>());
    }

    private void arrived(String group, MessageView message) {
        arrivalsOf(group).add(System.currentTimeMillis() + " " + StandardCharsets.UTF_8.decode(message.getBody()));
    }

    private void consume(String group, String topic) throws ClientException {
        SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                .setClientConfiguration(connection)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setAwaitDuration(Duration.ofSeconds(20))
                .build();
        Thread thread = new Thread(() -> {
            while (true) {
                try {
                    for (MessageView message : consumer.receive(16, Duration.ofSeconds(10))) {
                        arrived(group, message);
                        consumer.ack(message);
                    }
                } catch (ClientException | RuntimeException failure) {
                    // An application goes on too.
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void push(String group, String topic) throws ClientException {
        List<String> seen = new CopyOnWriteArrayList<>();
        pushed.put(group, seen);
        provider.newPushConsumerBuilder()
                .setClientConfiguration(connection)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    String text = describe(message);
                    seen.add(text);
                    arrived(group, message);
                    return text.startsWith("fail") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                })
                .build();
    }

    private static String describe(MessageView message) {
        return String.join(
                "|",
                StandardCharsets.UTF_8.decode(message.getBody()),
                message.getTag()
                        .or(() -> message.getPriority().map(priority -> "priority " + priority))
                        .orElse(""),
                message.getKeys().stream().sorted().collect(Collectors.joining(",")),
                message.getProperties().entrySet().stream()
                        .map(String::valueOf)
                        .sorted()
                        .collect(Collectors.joining(",")),
                message.getMessageGroup().orElse(""),
                Integer.toString(message.getDeliveryAttempt()));
    }
}
