package io.pharos.push;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;

/** The metrics of all targets. Their only name is the group, because a URL may contain a token. Thread-safe. */
final class PushMetrics {
    private static final String GROUP = "group";
    private static final String DELIVERED = "delivered";
    private static final String FAILED = "failed";
    private static final String UNAVAILABLE = "unavailable";

    final PrometheusRegistry registry = new PrometheusRegistry();

    private final Map<String, TargetRunner> runners;
    private final Counter requests = Counter.builder()
            .name("pharos_push_requests_total")
            .help("Requests to endpoints. Only a failed one uses an attempt.")
            .labelNames(GROUP, "result")
            .withoutExemplars()
            .register(registry);
    private final Histogram durations = Histogram.builder()
            .name("pharos_push_request_duration_seconds")
            .help("The time from the start of a request to the end of its response.")
            .labelNames(GROUP)
            .classicOnly()
            .withoutExemplars()
            .register(registry);

    /** The series of one target. */
    record OfTarget(
            CounterDataPoint delivered,
            CounterDataPoint failed,
            CounterDataPoint unavailable,
            DistributionDataPoint durations) {
        void record(boolean isDelivered, boolean usesAttempt, long nanos) {
            (isDelivered ? delivered : usesAttempt ? failed : unavailable).inc();
            durations.observe(Unit.nanosToSeconds(nanos));
        }
    }

    /** {@code runners} is a live view by group. */
    PushMetrics(Map<String, TargetRunner> runners, BooleanSupplier isFileValid) {
        this.runners = runners;
        gauge("pharos_push_open_requests", "Requests that wait for their response.", TargetRunner::openRequests);
        gauge(
                "pharos_push_endpoint_down",
                "1 while the endpoint is only probed.",
                runner -> runner.isEndpointDown() ? 1 : 0);
        gauge(
                "pharos_push_target_ready",
                "1 while the target can receive its messages.",
                runner -> runner.problem() == null ? 1 : 0);
        GaugeWithCallback.builder()
                .name("pharos_push_file_valid")
                .help("0 while the file has an error, and its earlier targets stay in use.")
                .callback(out -> out.call(isFileValid.getAsBoolean() ? 1 : 0))
                .register(registry);
    }

    private void gauge(String name, String help, ToDoubleFunction<TargetRunner> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(GROUP)
                .callback(out -> runners.forEach((group, runner) -> out.call(value.applyAsDouble(runner), group)))
                .register(registry);
    }

    OfTarget add(String group) {
        return new OfTarget(
                requests.labelValues(group, DELIVERED),
                requests.labelValues(group, FAILED),
                requests.labelValues(group, UNAVAILABLE),
                durations.labelValues(group));
    }

    void remove(String group) {
        List.of(DELIVERED, FAILED, UNAVAILABLE).forEach(result -> requests.remove(group, result));
        durations.remove(group);
    }
}
