package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.consumer.ListenerErrorHandler;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.HealthIndicator;

/** The attributes and the registry reach the client, whose ListenerControlTest has the rules. */
class ControlTest extends StarterFixture {
    abstract static class Recorder {
        final List<String> seen = new CopyOnWriteArrayList<>();
    }

    static class Plain extends Recorder {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true)
        void on(String text) {
            seen.add(text);
        }
    }

    @Test
    void pauseOutlastsARestartAndSeekMovesThePausedListener() {
        application.withBean(Plain.class).run(context -> {
            PharosListenerRegistry registry = context.getBean(PharosListenerRegistry.class);
            List<String> seen = context.getBean(Plain.class).seen;
            registry.pause(group);
            registry.stop(group);
            assertThatThrownBy(() -> registry.seek(group, StartPosition.EARLIEST))
                    .hasMessageContaining("has not joined");
            send("a", "b");
            MessageQueue queue = read(topic, 2).get(0).queue();
            registry.start(group);

            assertThat(context.getBean(HealthIndicator.class).health().getDetails())
                    .containsEntry("listeners", Map.of(group, "paused"));
            registry.seek(group, queue, 1);
            registry.resume(group);
            await().until(() -> seen.contains("b"));
            registry.seek(group, StartPosition.EARLIEST);

            await().untilAsserted(() -> assertThat(seen).containsExactly("b", "a", "b"));
        });
    }

    static class Starts extends Recorder {
        @PharosListener(
                topics = "${topic}",
                group = "${group}",
                broadcast = true,
                ordered = true,
                startFrom = "${from}")
        void on(String text) {
            seen.add(text);
        }
    }

    @ParameterizedTest
    @CsvSource({"latest, earliest, new", "EARLIEST, latest, old new", "2020-01-01T00:00:00Z, latest, old new"})
    void startPositionOfAListenerOverridesTheProperty(String own, String global, String expected) {
        send("old");
        assertThat(read(topic, 1)).hasSize(1);
        application
                .withBean(Starts.class)
                .withPropertyValues("from=" + own, "pharos.listener.start-from=" + global)
                .run(context -> {
                    send("new");
                    await().untilAsserted(() ->
                            assertThat(context.getBean(Starts.class).seen).containsExactly(expected.split(" ", -1)));
                });
    }

    static class Delays {
        final List<ReceivedMessage> seen = new CopyOnWriteArrayList<>();

        @PharosListener(
                topics = "${topic}",
                group = "${group}",
                retryDelay = "10m",
                maxRetryDelay = "15m",
                maxRetries = "2")
        void on(ReceivedMessage message) {
            seen.add(message);
            throw new IllegalStateException("closed");
        }
    }

    /** The broker's delay levels are all 1 s here. */
    @Test
    void retriesThroughTheBrokerWaitForTheListenersOwnDelay() {
        send("a");
        application.withBean(Delays.class).run(context -> {
            List<ReceivedMessage> seen = context.getBean(Delays.class).seen;
            await().until(() -> {
                PHAROS.advance(Duration.ofMinutes(1));
                return seen.size() == 3;
            });

            assertThat(seen)
                    .map(retry -> retry.property("TIMER_DELAY_MS").orElse(""))
                    .containsExactly("", "600000", "900000");
            assertThat(Duration.between(seen.get(1).storeTime(), seen.get(2).storeTime()))
                    .isGreaterThan(Duration.ofMinutes(14));
            assertThat(seen).map(ReceivedMessage::topic).containsOnly(topic);
            assertThat(read("%DLQ%" + group, 1))
                    .map(ReceivedMessage::messageId)
                    .containsExactly(seen.get(0).messageId());
        });
    }

    static class Handles extends Recorder implements ListenerErrorHandler {
        @PharosListener(topics = "${topic}", group = "${group}", ordered = true, errorHandler = "handler")
        void on(Order order, Acknowledgment acknowledgment) {
            Future<?> unused =
                    CompletableFuture.runAsync(() -> acknowledgment.nack(new IOException("order " + order.id())));
        }

        @Override
        public Action handle(ReceivedMessage message, Throwable failure) {
            seen.add(failure.getClass().getSimpleName());
            return Action.SKIP;
        }
    }

    @Test
    void errorHandlerSeesUnreadableAndRejectedMessages() {
        send(order(1), "not JSON", order(2));
        application
                .withBean("handler", Handles.class)
                .run(context -> await().untilAsserted(() -> assertThat(context.getBean(Handles.class).seen)
                        .containsExactly("IOException", "MessageConversionException", "IOException")));
    }

    static class Hangs {
        @PharosListener(topics = "${topic}", group = "${group}", pop = true, timeout = "50ms", maxRetries = "0")
        void on(String text) throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    @Test
    void callThatOutlastsItsTimeoutFails() {
        send("a");
        application
                .withBean(Hangs.class)
                .run(context -> assertThat(read("%DLQ%" + group, 1).get(0).property(ReceivedMessage.FAILURE_CAUSE))
                        .hasValue("java.util.concurrent.TimeoutException: the listener timed out"));
    }
}
