package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Runs the consumers of generated programs with Apache RocketMQ's gRPC client. Argument: the endpoint. It has the commands
 * {@code start} and {@code stop} of {@link RemotingApplicationAgent}, and {@code send PROGRAM BODY}.
 */
public final class GrpcApplicationAgent {
    private static final Duration AWAIT = Duration.ofSeconds(20);
    private static final Duration INVISIBLE = Duration.ofSeconds(15);

    private final ClientServiceProvider provider = ClientServiceProvider.loadService();
    private final Map<List<String>, Closeable> running = new ConcurrentHashMap<>();
    private final ClientConfiguration connection;
    private final Ledger ledger;
    private final Producer producer;

    private GrpcApplicationAgent(String endpoint, Ledger ledger) throws ClientException {
        this.ledger = ledger;
        connection = ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(Duration.ofMillis(Agent.REQUEST_TIMEOUT_MILLIS))
                .build();
        // Without retries, the test knows which messages may be stored twice.
        producer = provider.newProducerBuilder()
                .setClientConfiguration(connection)
                .setMaxAttempts(1)
                .build();
    }

    public static void main(String[] arguments) throws Exception {
        Ledger ledger = new Ledger(BackgroundCommands.LEDGER);
        GrpcApplicationAgent agent = new GrpcApplicationAgent(arguments[0], ledger);
        agent.warmUp();
        BackgroundCommands.serve(ledger, agent::run);
    }

    /**
     * A JVM's first call loads gRPC while its deadline runs. Beside a whole batch, that deadline can pass before the request is
     * sent, and the client 5.0.7 does not retry its start. So the first call happens before the programs run.
     */
    private void warmUp() throws ClientException, IOException {
        try {
            provider.newProducerBuilder()
                    .setClientConfiguration(connection)
                    .setTopics("absent")
                    .build()
                    .close();
        } catch (IllegalStateException expected) {
            System.err.println("warm-up has ended: " + expected.getCause());
        }
    }

    private List<String> run(List<String> words) throws Exception {
        String program = words.get(1);
        List<String> key = List.copyOf(words.subList(1, 3));
        switch (words.get(0)) {
            case "start" -> {
                MessageHandler handler = new MessageHandler(ledger, program, words.get(2));
                running.put(
                        key, words.get(3).equals("GRPC_SIMPLE") ? simple(program, handler) : push(program, handler));
            }
            case "stop" -> closeInBackground(running.remove(key));
            case "send" ->
                producer.send(provider.newMessageBuilder()
                        .setTopic(program)
                        .setBody(words.get(2).getBytes(UTF_8))
                        .build());
            default -> throw new IllegalArgumentException("unknown command " + words);
        }
        return List.of();
    }

    /** A consumer waits for its long polls before it closes, and the program goes on meanwhile. */
    private static void closeInBackground(Closeable consumer) {
        new Thread(() -> {
                    try {
                        consumer.close();
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                })
                .start();
    }

    private Closeable push(String program, MessageHandler handler) throws ClientException {
        return provider.newPushConsumerBuilder()
                .setClientConfiguration(connection)
                .setConsumerGroup(handler.group())
                .setSubscriptionExpressions(Map.of(program, FilterExpression.SUB_ALL))
                .setConsumptionThreadCount(4)
                .setMessageListener(
                        message -> handler.handle(body(message)) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE)
                .build();
    }

    private Closeable simple(String program, MessageHandler handler) throws ClientException {
        SimpleConsumer consumer = provider.newSimpleConsumerBuilder()
                .setClientConfiguration(connection)
                .setConsumerGroup(handler.group())
                .setSubscriptionExpressions(Map.of(program, FilterExpression.SUB_ALL))
                .setAwaitDuration(AWAIT)
                .build();
        AtomicBoolean isStopping = new AtomicBoolean();
        new Thread(() -> {
                    while (!isStopping.get()) {
                        receive(consumer, handler);
                    }
                    closeInBackground(consumer);
                })
                .start();
        return () -> isStopping.set(true);
    }

    private static void receive(SimpleConsumer consumer, MessageHandler handler) {
        try {
            for (MessageView message : consumer.receive(16, INVISIBLE)) {
                if (handler.handle(body(message))) {
                    consumer.ack(message);
                }
            }
        } catch (ClientException | RuntimeException failure) {
            System.err.println(failure);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    private static String body(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }
}
