package io.pharos.interop.agent;

import io.pharos.junit.PharosExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Uses the JUnit extension and Apache RocketMQ's gRPC client in one JVM, and prints what it receives. */
public final class GrpcExtensionAgent {
    private GrpcExtensionAgent() {}

    public static void main(String[] args) throws Exception {
        PharosExtension pharos =
                new PharosExtension().withGrpc().withTopic("orders").withOrderedGroup("billing", 3, Map.of());
        ClientServiceProvider provider = ClientServiceProvider.loadService();
        ClientConfiguration connection = ClientConfiguration.newBuilder()
                .setEndpoints(pharos.grpcEndpoint())
                .setRequestTimeout(Duration.ofMinutes(1))
                .build();
        try (Producer producer = provider.newProducerBuilder()
                        .setClientConfiguration(connection)
                        .build();
                SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                        .setClientConfiguration(connection)
                        .setConsumerGroup("billing")
                        .setSubscriptionExpressions(Map.of("orders", FilterExpression.SUB_ALL))
                        .setAwaitDuration(Duration.ofSeconds(1))
                        .build()) {
            for (String body : new String[] {"first", "second"}) {
                producer.send(provider.newMessageBuilder()
                        .setTopic("orders")
                        .setMessageGroup("key")
                        .setBody(body.getBytes(StandardCharsets.UTF_8))
                        .build());
            }
            StringBuilder seen = new StringBuilder("received");
            for (int receive = 0; receive < 3; receive++) {
                for (MessageView message : consumer.receive(1, Duration.ofHours(1))) {
                    seen.append(' ')
                            .append(StandardCharsets.UTF_8.decode(message.getBody()))
                            .append('#')
                            .append(message.getDeliveryAttempt());
                }
                if (receive == 1) {
                    pharos.advance(Duration.ofHours(2));
                }
            }
            System.out.println(seen + ".");
        } finally {
            pharos.stop();
        }
    }
}
