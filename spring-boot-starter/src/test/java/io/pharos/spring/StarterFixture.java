package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.junit.PharosExtension;
import io.pharos.spring.autoconfigure.PharosAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Servers for all tests, and a new topic with one queue and a new group for each. */
abstract class StarterFixture {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension()
            .withSetting("messageDelayLevel", "1s 1s 1s 1s 1s")
            .withSetting("transactionCheckMax", "10000")
            .withSetting("enablePropertyFilter", "true")
            .forWholeRun();

    record Order(int id) {}

    final String topic = "topic-" + UUID.randomUUID();
    final String group = "group-" + UUID.randomUUID();
    final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(PropertyPlaceholderAutoConfiguration.class, PharosAutoConfiguration.class))
            .withPropertyValues(
                    "topic=" + topic,
                    "group=" + group,
                    "pharos.name-server=" + PHAROS.nameServer(),
                    "pharos.request-timeout=1m",
                    "pharos.producer.send-timeout=1m",
                    "pharos.listener.local-retry-delay=10ms",
                    "pharos.listener.pop-retry-delay=10ms");

    StarterFixture() {
        PHAROS.withTopic(topic, 1, Map.of());
    }

    /** Stores the bodies in order. */
    void send(String... bodies) {
        try (var producer = PHAROS.client().producer().sendTimeout(TIMEOUT).start()) {
            Stream.of(bodies)
                    .map(body -> producer.sendAsync(Message.of(topic, body).withOrderingKey("key")))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    static String order(int id) {
        return "{\"id\":" + id + "}";
    }

    /** The first messages of a topic: at least this many. */
    static List<ReceivedMessage> read(String topic, int count) {
        try (PollConsumer consumer = PHAROS.client()
                .consumer("reader-" + UUID.randomUUID())
                .subscribe(topic)
                .allowMissingTopics()
                .startPolling()) {
            List<ReceivedMessage> all = new ArrayList<>();
            while (all.size() < count) {
                List<ReceivedMessage> polled = consumer.poll(TIMEOUT);
                assertThat(polled).as("messages of " + topic).isNotEmpty();
                all.addAll(polled);
            }
            return all;
        }
    }
}
