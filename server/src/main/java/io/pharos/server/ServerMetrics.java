package io.pharos.server;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.remoting.CloseCause;
import io.pharos.remoting.RemotingObserver;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * What every server counts, in a registry of its own, so that several servers in one process keep apart. A server's own
 * metrics extend it. Thread-safe.
 */
public class ServerMetrics implements RemotingObserver {
    private final Labels node;
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final RequestLatencies requests;
    private final Counter closed = Counter.builder()
            .name("pharos_connections_closed_total")
            .help("Connections that ended, by cause.")
            .labelNames("cause")
            .register(registry);
    private final Counter refused = Counter.builder()
            .name("pharos_connections_refused_total")
            .help("Connections that were closed at once, by reason.")
            .labelNames("reason")
            .register(registry);
    private final Counter malformed = Counter.builder()
            .name("pharos_malformed_frames_total")
            .help("Connections that sent bytes that are no frame.")
            .register(registry);
    private final Counter requestsLimited = Counter.builder()
            .name("pharos_requests_limited_total")
            .help("Requests that were not served, because their peer asks too often.")
            .register(registry);
    private final Counter readsHeldUp = Counter.builder()
            .name("pharos_reads_held_up_total")
            .help("Times that a connection was not read for a while, because its peer sends too much.")
            .register(registry);
    private final Counter damage = Counter.builder()
            .name("pharos_damaged_files_total")
            .help("Files that were found corrupt and set aside, by kind.")
            .labelNames("kind")
            .register(registry);

    /**
     * Has counted nothing yet.
     *
     * @param nodeType what the original calls such a server in its labels, such as {@code nameserver}
     * @param answered the requests that it answers
     */
    public ServerMetrics(String nodeType, List<RequestSpec<?>> answered) {
        this(nodeType, answered, Labels.EMPTY);
    }

    /** The same, with labels that identify this server in the {@code rocketmq_} metrics. */
    public ServerMetrics(String nodeType, List<RequestSpec<?>> answered, Labels identity) {
        this.node = identity.add("node_type", nodeType);
        this.requests = new RequestLatencies(node, answered);
        registry.register(requests);
        // Shown from the first scrape on, so that a first event is a rise and not a beginning.
        Stream.of(CloseCause.values()).forEach(cause -> closed.initLabelValues(word(cause)));
        Stream.of(Refusal.values()).forEach(refusal -> refused.initLabelValues(word(refusal)));
    }

    /** Where all of it is shown from. */
    public final PrometheusRegistry registry() {
        return registry;
    }

    /** Shows a number that is worked out when it is asked for. */
    public final void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsDouble()))
                .register(registry);
    }

    /** Shows numbers that are worked out when they are asked for, one for each set of label values. */
    public final void gauges(
            String name, String help, List<String> labels, Consumer<GaugeWithCallback.Callback> values) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(new String[0]))
                .callback(values)
                .register(registry);
    }

    /** Shows a number that only rises and is worked out when it is asked for. */
    public final void counter(String name, String help, DoubleSupplier value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsDouble()))
                .register(registry);
    }

    /** Shows numbers that only rise and are worked out when they are asked for, one for each set of label values. */
    public final void counters(
            String name, String help, List<String> labels, Consumer<CounterWithCallback.Callback> values) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(labels.toArray(new String[0]))
                .callback(values)
                .register(registry);
    }

    /**
     * Shows work that waits for a thread. Source of name and label: the original's brokers.
     *
     * @param lengths by name of the pool
     */
    public final void waiting(Map<String, IntSupplier> lengths) {
        GaugeWithCallback.builder()
                .name("rocketmq_processor_watermark")
                .help("Tasks that wait, by the threads that they wait for.")
                .constLabels(node)
                .labelNames("processor")
                .callback(values -> lengths.forEach((name, length) -> values.call(length.getAsInt(), name)))
                .register(registry);
    }

    /**
     * Shows how old what is on disk is.
     *
     * @param files kept in generations, by kind
     */
    public final void files(Clock clock, Map<String, Path> files) {
        FileAges ages = new FileAges(clock);
        gauges(
                "pharos_file_age_seconds",
                "Seconds since a file was last written, by kind; without a value until it was.",
                List.of("kind"),
                values -> files.forEach((kind, file) -> {
                    double seconds = ages.seconds(file);
                    if (!(seconds < 0)) {
                        values.call(seconds, kind);
                    }
                }));
    }

    /** Counts files that were found damaged. */
    public final void damaged(String kind, int files) {
        damage.labelValues(kind).inc(files);
    }

    @Override
    public final void answered(int code, int result, boolean oneWay, long nanos) {
        requests.add(code, result, oneWay, nanos);
    }

    @Override
    public final void disconnected(CloseCause cause) {
        closed.labelValues(word(cause)).inc();
    }

    @Override
    public final void refused(Refusal refusal) {
        refused.labelValues(word(refusal)).inc();
    }

    @Override
    public final void malformed() {
        malformed.inc();
    }

    @Override
    public final void requestLimited() {
        requestsLimited.inc();
    }

    @Override
    public final void readingHeldUp() {
        readsHeldUp.inc();
    }

    /** The value of a label that stands for a constant. */
    protected static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
