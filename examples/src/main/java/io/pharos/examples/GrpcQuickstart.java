package io.pharos.examples;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Sends a message with Apache RocketMQ's gRPC client, receives it, and acknowledges it. */
public final class GrpcQuickstart {
    private GrpcQuickstart() {}

    public static void main(String[] args) throws ClientException, IOException {
        ClientServiceProvider provider = ClientServiceProvider.loadService();
        ClientConfiguration connection = ClientConfiguration.newBuilder()
                .setEndpoints(args.length > 0 ? args[0] : "127.0.0.1:8081")
                // On a busy machine, the first request can exceed the default timeout of 3 s.
                .setRequestTimeout(Duration.ofSeconds(15))
                .build();
        try (Producer producer = provider.newProducerBuilder()
                        .setClientConfiguration(connection)
                        .build();
                SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                        .setClientConfiguration(connection)
                        .setConsumerGroup("grpc-greeter")
                        .setSubscriptionExpressions(Map.of("Greetings", FilterExpression.SUB_ALL))
                        .setAwaitDuration(Duration.ofSeconds(20))
                        .build()) {
            producer.send(provider.newMessageBuilder()
                    .setTopic("Greetings")
                    .setBody("hello from Java".getBytes(StandardCharsets.UTF_8))
                    .build());
            for (MessageView message : consumer.receive(16, Duration.ofSeconds(30))) {
                System.out.println(StandardCharsets.UTF_8.decode(message.getBody()));
                consumer.ack(message);
            }
        }
    }
}
