package io.pharos.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.LiteConsumer;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PharosExtensionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    static final PharosExtension SHARED =
            new PharosExtension().withTopic("retried").withSetting("maxMessageSize", "2000");

    @Test
    void doesNotBringTheAwsSdk() {
        assertThatThrownBy(() -> Class.forName("software.amazon.awssdk.services.s3.S3Client"))
                .isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void advanceFiresARetry(PharosClient client) throws InterruptedException {
        BlockingQueue<Integer> attempts = new LinkedBlockingQueue<>();
        var unused = client.consumer("workers")
                .subscribe("retried")
                .retryDelayLevel(18)
                .listen(message -> {
                    attempts.add(message.retries());
                    if (message.retries() == 0) {
                        throw new IOException("the first attempt fails");
                    }
                });
        client.producer().start().send(Message.of("retried", "x"));
        assertThat(attempts.poll(1, TimeUnit.MINUTES)).isZero();

        // The consumer sends the message back in the background.
        Integer second = null;
        for (int i = 0; i < 30 && second == null; i++) {
            SHARED.advance(Duration.ofHours(2));
            second = attempts.poll(2, TimeUnit.SECONDS);
        }

        assertThat(second).isEqualTo(1);
    }

    @Test
    void advanceEndsAPopLease(PharosExtension pharos) {
        pharos.withTopic("popped").client().producer().start().send(Message.of("popped", "x"));
        PopConsumer consumer =
                pharos.client().consumer("poppers").subscribe("popped").startPopping();
        assertThat(consumer.receive(1, Duration.ofHours(1), TIMEOUT)).hasSize(1);
        Instant before = pharos.now();

        pharos.advance(Duration.ofHours(1));

        assertThat(pharos.now()).isAfterOrEqualTo(before.plus(Duration.ofHours(1)));
        assertThat(consumer.receive(1, Duration.ofHours(1), TIMEOUT)).hasSize(1);
    }

    @Test
    void groupIsBoundToALiteTopicAndHasItsRetryLimit(PharosClient client) {
        SHARED.withTopic("chats", 1, Map.of("message.type", "LITE"))
                .withGroup("gateways", 0, Map.of("lite.bind.topic", "chats"));
        Producer producer = client.producer().start();
        producer.send(Message.of("chats", "poison").withLiteTopic("alice"));
        producer.send(Message.of("chats", "next").withLiteTopic("alice"));
        LiteConsumer consumer = client.consumer("gateways").startLite("chats");
        consumer.subscribe("alice");

        consumer.changeInvisibleTime(consumer.receive(1, TIMEOUT, TIMEOUT).get(0), Duration.ZERO);

        assertThat(consumer.receive(1, TIMEOUT, TIMEOUT).get(0).message().text())
                .isEqualTo("next");
        assertThatThrownBy(() -> SHARED.withGroup("other", 1, Map.of("unknown", "x")))
                .hasMessageContaining("the group was not created");
    }

    @Test
    void settingsApplyAndMistakesAreExplained() {
        assertThatThrownBy(() -> SHARED.client().producer().start().send(Message.of("retried", new byte[3_000])))
                .hasMessageContaining("maxMessageSize is 2000");
        assertThatThrownBy(() -> SHARED.withSetting("traceOn", "false")).hasMessageContaining("the broker is running");
        assertThatThrownBy(() -> SHARED.withTopic("not valid")).hasMessageContaining("was not created");
        assertThatThrownBy(() -> SHARED.advance(Duration.ofSeconds(-1))).hasMessageContaining("cannot go back");
        assertThatThrownBy(() ->
                        new PharosExtension().withSetting("listenPort", "many").nameServer())
                .hasMessageContaining("listenPort");
    }

    @Nested
    class InAnInstanceField {
        @RegisterExtension
        final PharosExtension own = new PharosExtension().withTopic("fresh", 1, Map.of());

        @RepeatedTest(2)
        void eachTestHasAnEmptyBroker() {
            assertThat(own.client()
                            .producer()
                            .start()
                            .send(Message.of("fresh", "x"))
                            .queueOffset())
                    .isZero();
            assertThat(SHARED.client().queues("retried")).hasSize(4);
            assertThat(own.nameServer()).isNotEqualTo(SHARED.nameServer());
        }
    }
}
