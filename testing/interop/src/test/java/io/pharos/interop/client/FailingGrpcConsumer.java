package io.pharos.interop.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;

/** Runs in a class loader of its own, because the SDK's generated classes have the same names as the broker's. */
public final class FailingGrpcConsumer {
    private FailingGrpcConsumer() {}

    private static ClientConfiguration configuration(String endpoint) {
        return ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(Duration.ofMinutes(1))
                .build();
    }

    /** The SDK waits for its long polls when it closes, so these consumers end with the test's JVM. */
    public static void push(String endpoint, String group, String topic, Runnable onCall) throws ClientException {
        var unused = ClientServiceProvider.loadService()
                .newPushConsumerBuilder()
                .setClientConfiguration(configuration(endpoint))
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    onCall.run();
                    return ConsumeResult.FAILURE;
                })
                .build();
    }

    /** Returns one round of a simple consumer. Its API cannot fail a message, so it always chooses the delay itself. */
    public static Callable<?> simple(String endpoint, String group, String topic, Runnable onCall)
            throws ClientException {
        SimpleConsumer consumer = ClientServiceProvider.loadService()
                .newSimpleConsumerBuilder()
                .setClientConfiguration(configuration(endpoint))
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setAwaitDuration(Duration.ofSeconds(5))
                .build();
        return () -> {
            for (MessageView message : consumer.receive(1, Duration.ofMinutes(5))) {
                onCall.run();
                consumer.changeInvisibleDuration(message, Duration.ofMillis(200));
            }
            return null;
        };
    }
}
