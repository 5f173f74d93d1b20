package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;

/**
 * Push consumers of Apache RocketMQ's gRPC client, with 64 threads each. Argument: the endpoint. Commands:
 * {@code start GROUP TOPIC NAME} and {@code release}. Each call goes to the ledger as {@code delivered NAME BODY}. It fails for
 * a body that starts with "fail", and waits for the release if it starts with "wait".
 */
public final class GrpcListenerAgent {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final Ledger ledger;
    private final String endpoint;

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
        PushConsumer unused = ClientServiceProvider.loadService()
                .newPushConsumerBuilder()
                .setClientConfiguration(ClientConfiguration.newBuilder()
                        .setEndpoints(endpoint)
                        .enableSsl(false)
                        .setRequestTimeout(Duration.ofMillis(Agent.REQUEST_TIMEOUT_MILLIS))
                        .build())
                .setConsumerGroup(words.get(1))
                .setSubscriptionExpressions(Map.of(words.get(2), FilterExpression.SUB_ALL))
                .setConsumptionThreadCount(64)
                .setMessageListener(message ->
                        handle(words.get(3), UTF_8.decode(message.getBody()).toString()))
                .build();
        return List.of();
    }

    private ConsumeResult handle(String name, String body) {
        ledger.add("delivered", name, body);
        if (body.startsWith("wait")) {
            released.join();
        }
        return body.startsWith("fail") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
    }
}
