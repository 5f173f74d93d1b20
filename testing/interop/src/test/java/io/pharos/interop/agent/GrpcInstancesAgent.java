package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Producers of Apache RocketMQ's gRPC client. Commands: {@code producer NAME ENDPOINT}, and
 * {@code send NAME TOPIC BODY...}, which returns the {@link LaggingBodies} that have failed.
 */
public final class GrpcInstancesAgent {
    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Map<String, Producer> producers = new ConcurrentHashMap<>();

    private GrpcInstancesAgent() {}

    public static void main(String[] arguments) throws Exception {
        BackgroundCommands.serve(new Ledger(BackgroundCommands.LEDGER), new GrpcInstancesAgent()::run);
    }

    private List<String> run(List<String> words) throws ClientException {
        if (words.get(0).equals("send")) {
            return words.subList(3, words.size()).stream()
                    .filter(body -> !trySend(producers.get(words.get(1)), words.get(2), body))
                    .toList();
        }
        ClientConfiguration configuration = ClientConfiguration.newBuilder()
                .setEndpoints(words.get(2))
                .enableSsl(false)
                .setRequestTimeout(Duration.ofMillis(Agent.REQUEST_TIMEOUT_MILLIS))
                .build();
        producers.put(
                words.get(1),
                provider.newProducerBuilder()
                        .setClientConfiguration(configuration)
                        .build());
        return List.of();
    }

    private boolean trySend(Producer producer, String topic, String body) {
        try {
            producer.send(provider.newMessageBuilder()
                    .setTopic(topic)
                    .setMessageGroup(LaggingBodies.keyOf(body))
                    .setBody(body.getBytes(UTF_8))
                    .build());
            return true;
        } catch (ClientException | RuntimeException failure) {
            System.err.printf("send failed topic=[%s] body=[%s] reason=[%s]%n", topic, body, failure);
            return false;
        }
    }
}
