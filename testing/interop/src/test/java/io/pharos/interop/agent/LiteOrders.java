package io.pharos.interop.agent;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.ConsumeResultSuspend;
import org.apache.rocketmq.client.apis.consumer.LitePushConsumer;
import org.apache.rocketmq.client.apis.consumer.LiteSimpleConsumer;
import org.apache.rocketmq.client.apis.consumer.OffsetOption;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** The lite topic commands of {@link GrpcAgent}. They are described in {@code LiteClient}. */
final class LiteOrders {
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration connection;
    private final Producer producer;
    private final Map<String, LitePushConsumer> pushing = new HashMap<>();
    private final Map<String, LiteSimpleConsumer> simple = new HashMap<>();
    private final Map<String, List<String>> seen = new HashMap<>();
    private final Set<String> suspended = ConcurrentHashMap.newKeySet();

    LiteOrders(ClientConfiguration connection, Producer producer) {
        this.connection = connection;
        this.producer = producer;
    }

    List<String> carryOut(List<String> words) throws Exception {
        String subject = words.get(1);
        List<String> rest = words.subList(2, words.size());
        switch (words.get(0)) {
            case "send" ->
                producer.send(provider.newMessageBuilder()
                        .setTopic(subject)
                        .setLiteTopic(rest.get(0))
                        .setBody(rest.get(1).getBytes(StandardCharsets.UTF_8))
                        .build());
            case "push" -> push(subject, rest.get(0), rest.get(1));
            case "simple" ->
                simple.put(
                        subject,
                        provider.newLiteSimpleConsumerBuilder()
                                .setClientConfiguration(connection)
                                .setConsumerGroup(rest.get(0))
                                .bindTopic(rest.get(1))
                                .setAwaitDuration(Duration.ofMillis(Long.getLong("await.millis", 500)))
                                .build());
            case "subscribe" -> subscribe(subject, rest.get(0), rest.get(1));
            case "close" -> pushing.remove(subject).close();
            case "names" -> {
                return List.copyOf(pushing.get(subject).getLiteTopicSet());
            }
            case "pushed" -> {
                return List.copyOf(seen.get(subject));
            }
            case "receive" -> {
                return receive(simple.get(subject), Long.parseLong(rest.get(0)));
            }
            default -> throw new IllegalArgumentException(words.toString());
        }
        return List.of();
    }

    private void push(String consumer, String group, String topic) throws ClientException {
        List<String> own = seen.computeIfAbsent(consumer, first -> Collections.synchronizedList(new ArrayList<>()));
        pushing.put(
                consumer,
                provider.newLitePushConsumerBuilder()
                        .setClientConfiguration(connection)
                        .setConsumerGroup(group)
                        .bindTopic(topic)
                        .setMessageListener(message -> {
                            String text = describe(message);
                            own.add(text);
                            if (text.contains("|suspend")
                                    && suspended.add(message.getMessageId().toString())) {
                                return ConsumeResultSuspend.of(Duration.ofMillis(100));
                            }
                            return text.contains("|fail") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
                        })
                        .build());
    }

    private void subscribe(String consumer, String name, String offset) throws ClientException {
        OffsetOption option = offset.isEmpty() ? null : OffsetOption.ofOffset(Long.parseLong(offset));
        if (pushing.containsKey(consumer)) {
            pushing.get(consumer).subscribeLite(name, option);
        } else {
            simple.get(consumer).subscribeLite(name, option);
        }
    }

    private static List<String> receive(LiteSimpleConsumer consumer, long invisibleMillis) throws ClientException {
        List<String> received = new ArrayList<>();
        for (MessageView message : consumer.receive(16, Duration.ofMillis(invisibleMillis))) {
            received.add(describe(message));
            try {
                consumer.ack(message);
            } catch (ClientException | RuntimeException unacknowledged) {
                // The message returns, and so do the later ones of its name.
                break;
            }
        }
        return received;
    }

    private static String describe(MessageView message) {
        return message.getLiteTopic().orElse("") + "|" + StandardCharsets.UTF_8.decode(message.getBody()) + "|"
                + message.getDeliveryAttempt();
    }
}
