package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.junit.PharosExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryDelayTest extends StarterFixture {
    static class FailsOnce {
        final List<ReceivedMessage> calls = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}", retryDelay = "${delay}", maxRetries = "1")
        void on(ReceivedMessage message) {
            calls.add(message);
            if (calls.size() == 1) {
                throw new IllegalStateException("the warehouse is closed");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"timerMaxDelaySec, 600, PT25M", "timerWheelEnable, false, PT20M"})
    void retryWaitsForItsDelayAlthoughTheBrokerRefusesSuchATimer(String key, String value, Duration delay) {
        PharosExtension servers = new PharosExtension().withSetting(key, value).withTopic(topic, 1, Map.of());
        try {
            application
                    .withBean(FailsOnce.class)
                    .withPropertyValues("pharos.name-server=" + servers.nameServer(), "delay=" + delay)
                    .run(context -> {
                        List<ReceivedMessage> calls = context.getBean(FailsOnce.class).calls;
                        context.getBean(PharosTemplate.class).send(Message.of(topic, "job"));

                        await().pollInterval(Duration.ofMillis(20)).until(() -> {
                            servers.advance(Duration.ofMinutes(1));
                            return calls.size() == 2;
                        });

                        ReceivedMessage retry = calls.get(1);
                        assertThat(Duration.between(calls.get(0).storeTime(), retry.storeTime()))
                                .isGreaterThanOrEqualTo(delay);
                        assertThat(retry.retries()).isEqualTo(1);
                        assertThat(retry.topic()).isEqualTo(topic);
                        assertThat(retry.messageId()).isEqualTo(calls.get(0).messageId());
                    });
        } finally {
            servers.stop();
        }
    }

    static class Pops {
        @PharosListener(topics = "${topic}", group = "${group}", pop = true, retryDelay = "31d")
        void on(String text) {}
    }

    @Test
    void delayThatNoPopCanHaveFailsTheStartup() {
        application
                .withBean(Pops.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("at most 30 days"));
    }
}
