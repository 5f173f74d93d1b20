package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.message.ReceivedMessage;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

class AsyncListenerTest extends StarterFixture {
    @Configuration(proxyBeanMethods = false)
    @EnableAsync
    static class Asynchronous {}

    static class Archive {
        private final List<String> calls = new CopyOnWriteArrayList<>();

        @Async
        @PharosListener(
                topics = "${topic}",
                group = "${group}",
                ordered = true,
                deadLetterOn = UnsupportedOperationException.class)
        void on(ReceivedMessage message, Acknowledgment acknowledgment) {
            calls.add(message.text() + " " + message.retries());
            if (message.text().equals("flaky") && message.retries() == 0) {
                throw new IllegalStateException("the archive is closed");
            }
            if (message.text().equals("fatal")) {
                throw new UnsupportedOperationException("no such archive");
            }
            acknowledgment.acknowledge();
        }

        List<String> calls() {
            return calls;
        }
    }

    @Test
    void exceptionOnTheOtherThreadFailsTheMessageWithoutATimeout() {
        send("flaky", "fatal", "good");

        application
                .withUserConfiguration(Asynchronous.class)
                .withBean(Archive.class)
                .run(context -> await().untilAsserted(
                                () -> assertThat(context.getBean(Archive.class).calls())
                                        .containsExactly("flaky 0", "flaky 1", "fatal 0", "good 0")));

        assertThat(read("%DLQ%" + group, 1).get(0).properties().get(ReceivedMessage.FAILURE_CAUSE))
                .contains("no such archive");
    }
}
