package io.pharos.client;

import io.pharos.client.metrics.ClientMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps an exception in the application's metrics from interrupting a send or a delivery. */
final class SafeMetrics implements ClientMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(SafeMetrics.class);

    private final ClientMetrics metrics;
    private final AtomicBoolean logged = new AtomicBoolean();

    SafeMetrics(ClientMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void sent(String topic, int messages, long requestNanos) {
        run(() -> metrics.sent(topic, messages, requestNanos));
    }

    @Override
    public void sendRetried(String topic, int messages) {
        run(() -> metrics.sendRetried(topic, messages));
    }

    @Override
    public void sendFailed(String topic, int messages) {
        run(() -> metrics.sendFailed(topic, messages));
    }

    @Override
    public void received(String group, String topic, int messages) {
        run(() -> metrics.received(group, topic, messages));
    }

    @Override
    public void processed(String group, String topic, boolean success, long listenerNanos) {
        run(() -> metrics.processed(group, topic, success, listenerNanos));
    }

    @Override
    public void consumerRequestFailed(String group) {
        run(() -> metrics.consumerRequestFailed(group));
    }

    @Override
    public Runnable watchLag(String group, String topic, LongSupplier lag) {
        List<Runnable> removal = new ArrayList<>();
        run(() -> removal.add(metrics.watchLag(group, topic, lag)));
        return () -> removal.forEach(this::run);
    }

    private void run(Runnable measurement) {
        try {
            measurement.run();
        } catch (RuntimeException | LinkageError failure) {
            if (!logged.getAndSet(true)) {
                LOG.error("recording a metric failed, further failures are not logged", failure);
            }
        }
    }
}
