package io.pharos.nameserver;

import io.pharos.nameserver.handler.RegistrationObserver;
import io.pharos.protocol.extension.ExtensionRequests;
import io.pharos.protocol.namesrv.NameServerRequests;
import io.pharos.server.ServerMetrics;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The metrics of a name server. Thread-safe. */
final class NameServerMetrics extends ServerMetrics implements RegistrationObserver {
    private final Counter registrations = Counter.builder()
            .name("pharos_registrations_total")
            .help("Broker registrations, by what came of them: unchanged, changed, refused.")
            .labelNames("outcome")
            .register(registry());
    private final Counter registrationBytes = Counter.builder()
            .name("pharos_registration_bytes_total")
            .help("Bytes of the bodies of broker registrations, by what came of them.")
            .labelNames("outcome")
            .register(registry());
    private final Map<Outcome, CounterDataPoint> byOutcome = points(registrations);
    private final Map<Outcome, CounterDataPoint> bytesByOutcome = points(registrationBytes);

    NameServerMetrics() {
        super(
                "nameserver",
                Stream.of(NameServerRequests.ALL, ExtensionRequests.ALL)
                        .flatMap(List::stream)
                        .toList());
    }

    @Override
    public void registered(Outcome outcome, int bodyBytes) {
        point(byOutcome, outcome).inc();
        point(bytesByOutcome, outcome).inc(bodyBytes);
    }

    private static Map<Outcome, CounterDataPoint> points(Counter counter) {
        Map<Outcome, CounterDataPoint> points = new EnumMap<>(Outcome.class);
        for (Outcome outcome : Outcome.values()) {
            points.put(outcome, counter.labelValues(word(outcome)));
        }
        return points;
    }

    private static CounterDataPoint point(Map<Outcome, CounterDataPoint> points, Outcome outcome) {
        return Objects.requireNonNull(points.get(outcome));
    }
}
