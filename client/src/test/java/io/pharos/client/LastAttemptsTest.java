package io.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protection of last attempts, where nothing crashes. PopCrashTest in the module interop has the crashes. */
@Tag(Tags.INTEGRATION)
class LastAttemptsTest extends ClusterFixture {
    private final String group = "g" + UUID.randomUUID();
    private final String topic = cluster.topic("t" + UUID.randomUUID(), 1);
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private ConsumerBuilder builder(Duration invisibleTime) {
        return client.consumer(group)
                .subscribe(topic)
                .usePop(invisibleTime)
                .maxRetries(1)
                .retryDelay(Duration.ofMillis(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ordinaryFailuresGetExactlyTheirRetries(boolean ordered) {
        send(topic, 0, 50);
        MessageListener listener = message -> {
            calls.add(message.text() + "/" + message.retries());
            throw new IOException("the warehouse is closed");
        };
        ConsumerBuilder builder = builder(Duration.ofMinutes(10));

        PushConsumer consumer = ordered ? builder.listenInOrder(listener) : builder.listen(listener);

        assertThat(read("%DLQ%" + group, 50))
                .map(ReceivedMessage::text)
                .containsExactlyInAnyOrderElementsOf(numbers(0, 50));
        consumer.close();
        List<String> expected = numbers(0, 50).stream()
                .flatMap(text -> Stream.of(text + "/0", text + "/1"))
                .toList();
        assertThat(calls).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(!ordered || calls.equals(expected)).isTrue();
    }

    /** The call that hangs is a neighbor of the last attempt, or that attempt itself. */
    @ParameterizedTest
    @ValueSource(strings = {"0/0", "1/1"})
    void callThatHangsDoesNotStopTheListener(String hanging) {
        CompletableFuture<Void> released = new CompletableFuture<>();
        send(topic, 0, 2);
        try {
            PushConsumer unused = builder(Duration.ofSeconds(2)).listen(message -> {
                String call = message.text() + "/" + message.retries();
                calls.add(call);
                if (call.equals(hanging)) {
                    released.get();
                } else if (call.equals("1/0")) {
                    throw new IOException("the warehouse is closed");
                }
            });
            await().until(() -> calls.contains("1/1"));

            send(topic, 2, 3);

            await().until(() -> calls.stream().anyMatch(call -> call.startsWith("2/")));
        } finally {
            released.complete(null);
        }
    }
}
