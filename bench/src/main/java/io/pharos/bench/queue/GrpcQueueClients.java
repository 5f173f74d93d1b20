package io.pharos.bench.queue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Apache RocketMQ's gRPC client for Java, without TLS like the other clients. It acknowledges each message in a call of its own. */
final class GrpcQueueClients {
    private static final int MAX_MESSAGES = 32;

    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration configuration;

    GrpcQueueClients(int port) {
        configuration = ClientConfiguration.newBuilder()
                .setEndpoints("127.0.0.1:" + port)
                .setRequestTimeout(Duration.ofSeconds(30))
                .enableSsl(false)
                .build();
    }

    WorkQueue.Workers startWorkers() throws IOException {
        PollingWorkers workers = new PollingWorkers();
        for (int i = 0; i < WorkQueue.WORKERS; i++) {
            try {
                SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(WorkQueue.GROUP)
                        .setSubscriptionExpressions(Map.of(WorkQueue.TOPIC, FilterExpression.SUB_ALL))
                        .setAwaitDuration(Duration.ofMillis(100))
                        .build();
                workers.add(consumer, tally -> poll(consumer, tally));
            } catch (ClientException failure) {
                throw new IOException("the gRPC consumer did not start", failure);
            }
        }
        return workers;
    }

    private static void poll(SimpleConsumer consumer, Tally tally) {
        List<MessageView> messages =
                consumer.receiveAsync(MAX_MESSAGES, PharosQueue.INVISIBLE).join();
        CompletableFuture.allOf(messages.stream()
                        .map(message -> {
                            int number = tally.received(message.getBody());
                            return consumer.ackAsync(message).thenRun(() -> tally.acknowledged(number));
                        })
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    WorkQueue.BlockingSender startSender() throws IOException {
        Producer producer;
        try {
            producer = provider.newProducerBuilder()
                    .setClientConfiguration(configuration)
                    .setTopics(WorkQueue.TOPIC)
                    .build();
        } catch (ClientException failure) {
            throw new IOException("the gRPC producer did not start", failure);
        }
        return new WorkQueue.BlockingSender() {
            @Override
            public Consumer<byte[]> newLane() {
                return body -> producer.sendAsync(provider.newMessageBuilder()
                                .setTopic(WorkQueue.TOPIC)
                                .setBody(body)
                                .build())
                        .join();
            }

            @Override
            public void close() throws IOException {
                producer.close();
            }
        };
    }
}
