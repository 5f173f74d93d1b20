package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Push consumers of Apache RocketMQ's gRPC client, with 64 threads each. Argument: the endpoint. Commands:
 * {@code start GROUP TOPIC NAME}, {@code send TOPIC BODY...} with {@link LaggingBodies}, and {@code release}. Each call goes to the ledger as {@code delivered NAME BODY}. It fails for
 * a body that starts with "fail", and waits for the release if it starts with "wait".
 */
public final class GrpcListenerAgent {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final Ledger ledger;
    private final String endpoint;
    private Producer producer;

    private GrpcListenerAgent(String endpoint, Ledger ledger) {
        this.endpoint = endpoint;
        this.ledger = ledger;
    }

    public static void main(String[] arguments) throws Exception {
        Ledger ledger = new Ledger(BackgroundCommands.LEDGER);
        BackgroundCommands.serve(ledger, new GrpcListenerAgent(arguments[0], ledger)::run);
    }

    private List<String> run(List<String> words) throws Exception {
        if (words.get(0).equals("release")) {
            released.complete(null);
            return List.of();
        }
        if (words.get(0).equals("send")) {
            send(words.get(1), words.subList(2, words.size()));
            return List.of();
        }
        PushConsumer unused = ClientServiceProvider.loadService()
                .newPushConsumerBuilder()
                .setClientConfiguration(configuration())
                .setConsumerGroup(words.get(1))
                .setSubscriptionExpressions(Map.of(words.get(2), FilterExpression.SUB_ALL))
                .setConsumptionThreadCount(64)
                .setMessageListener(message ->
                        handle(words.get(3), UTF_8.decode(message.getBody()).toString()))
                .build();
        return List.of();
    }

    private ClientConfiguration configuration() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(Duration.ofMillis(Agent.REQUEST_TIMEOUT_MILLIS))
                .build();
    }

    private synchronized void send(String topic, List<String> bodies) throws ClientException {
        ClientServiceProvider provider = ClientServiceProvider.loadService();
        if (producer == null) {
            producer = provider.newProducerBuilder()
                    .setClientConfiguration(configuration())
                    .build();
        }
        for (String body : bodies) {
            producer.send(provider.newMessageBuilder()
                    .setTopic(topic)
                    .setMessageGroup(LaggingBodies.keyOf(body))
                    .setBody(body.getBytes(UTF_8))
                    .build());
        }
    }

    private ConsumeResult handle(String name, String body) {
        ledger.add("delivered", name, body);
        LaggingBodies.process(body);
        if (body.startsWith("wait")) {
            released.join();
        }
        return body.startsWith("fail") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
    }
}
