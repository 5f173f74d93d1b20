package io.pharos.bench.queue;

import com.google.common.io.Closer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Apache RocketMQ's gRPC client for Java, without TLS like the other clients. It acknowledges each message in a call of its own. */
final class GrpcQueueClients {
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final ClientConfiguration configuration;

    GrpcQueueClients(int port) {
        configuration = ClientConfiguration.newBuilder()
                .setEndpoints("127.0.0.1:" + port)
                .setRequestTimeout(Duration.ofSeconds(30))
                .enableSsl(false)
                .build();
    }

    WorkQueue.Workers startSimpleConsumers(String topic, String group, int maxMessages) throws IOException {
        PollingWorkers workers = new PollingWorkers();
        for (int i = 0; i < WorkQueue.WORKERS; i++) {
            try {
                SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(group)
                        .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                        .setAwaitDuration(Duration.ofMillis(100))
                        .build();
                workers.add(consumer, tally -> poll(consumer, maxMessages, tally));
            } catch (ClientException failure) {
                throw new IOException("the gRPC consumer did not start", failure);
            }
        }
        return workers;
    }

    /** One push consumer with its defaults. It acknowledges a message after the tally has counted it. */
    WorkQueue.Workers pushConsumer(String topic, String group) {
        return new WorkQueue.Workers() {
            private final Closer consumers = Closer.create();

            @Override
            public void drain(Tally tally) throws IOException {
                try {
                    consumers.register(provider.newPushConsumerBuilder()
                            .setClientConfiguration(configuration)
                            .setConsumerGroup(group)
                            .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                            .setMessageListener(message -> {
                                tally.acknowledged(tally.received(message.getBody()));
                                return ConsumeResult.SUCCESS;
                            })
                            .build());
                } catch (ClientException failure) {
                    throw new IOException("the gRPC consumer did not start", failure);
                }
                tally.await();
            }

            @Override
            public void close() throws IOException {
                consumers.close();
            }
        };
    }

    private static void poll(SimpleConsumer consumer, int maxMessages, Tally tally) {
        List<MessageView> messages =
                consumer.receiveAsync(maxMessages, PharosQueue.INVISIBLE).join();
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
