package io.pharos.client.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/** Publishes the client's metrics to Micrometer. The application supplies {@code micrometer-core}. */
public final class MicrometerMetrics implements ClientMetrics {
    private final MeterRegistry registry;

    /** By group and topic. Several consumers of one group share a gauge. */
    private final Map<List<String>, LagGauge> lags = new HashMap<>();

    private record LagGauge(Gauge gauge, List<LongSupplier> consumers) {}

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

    @Override
    public synchronized Runnable watchLag(String group, String topic, LongSupplier lag) {
        List<String> key = List.of(group, topic);
        lags.computeIfAbsent(key, _ -> {
                    List<LongSupplier> consumers = new CopyOnWriteArrayList<>();
                    return new LagGauge(
                            Gauge.builder("pharos.consumer.lag", () -> sum(consumers))
                                    .tags("group", group, "topic", topic)
                                    .register(registry),
                            consumers);
                })
                .consumers
                .add(lag);
        return () -> removeLag(key, lag);
    }

    private synchronized void removeLag(List<String> key, LongSupplier lag) {
        LagGauge shared = lags.get(key);
        if (shared != null && shared.consumers.remove(lag) && shared.consumers.isEmpty()) {
            lags.remove(key);
            registry.remove(shared.gauge);
        }
    }

    private static double sum(List<LongSupplier> consumers) {
        return consumers.stream()
                .mapToLong(LongSupplier::getAsLong)
                .mapToDouble(lag -> lag == UNKNOWN_LAG ? Double.NaN : lag)
                .sum();
    }

    private void countSends(String topic, String result, int messages) {
        registry.counter("pharos.producer.messages", "topic", topic, "result", result)
                .increment(messages);
    }
}
