package io.pharos.client.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;

/** Publishes the client's metrics to Micrometer. The application supplies {@code micrometer-core}. */
public final class MicrometerMetrics implements ClientMetrics {
    private final MeterRegistry registry;

    /** Registers each meter in this registry on its first use. */
    public MicrometerMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void sent(String topic, int messages, long requestNanos) {
        countSends(topic, "success", messages);
        registry.timer("pharos.producer.requests", "topic", topic).record(Duration.ofNanos(requestNanos));
    }

    @Override
    public void sendRetried(String topic, int messages) {
        countSends(topic, "retry", messages);
    }

    @Override
    public void sendFailed(String topic, int messages) {
        countSends(topic, "failure", messages);
    }

    @Override
    public void received(String group, String topic, int messages) {
        registry.counter("pharos.consumer.messages", "group", group, "topic", topic)
                .increment(messages);
    }

    @Override
    public void processed(String group, String topic, boolean success, long listenerNanos) {
        registry.timer(
                        "pharos.consumer.listener",
                        "group",
                        group,
                        "topic",
                        topic,
                        "result",
                        success ? "success" : "failure")
                .record(Duration.ofNanos(listenerNanos));
    }

    @Override
    public void consumerRequestFailed(String group) {
        registry.counter("pharos.consumer.errors", "group", group).increment();
    }

    private void countSends(String topic, String result, int messages) {
        registry.counter("pharos.producer.messages", "topic", topic, "result", result)
                .increment(messages);
    }
}
