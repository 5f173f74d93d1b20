package io.pharos.broker.replication.mirror;

import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.server.ServerMetrics;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The metrics of a broker that has a region. The lag is that of the best standby, which a promotion would lose. */
record MirrorMetrics(MirrorFeature mirror) {
    private static final double MILLIS_PER_SECOND = 1_000;

    void register(ServerMetrics metrics) {
        metrics.gauge(
                "pharos_mirror_standby",
                "1 on a standby, 0 on a replica of the active region.",
                () -> mirror.require().replica().standby() == null ? 0 : 1);
        metrics.gauge(
                "pharos_mirror_saved_tail_bytes",
                "Bytes of saved messages that the active region lacks; -1 if unknown.",
                this::savedBytes);
        perRegion(
                metrics,
                "pharos_mirror_lag_seconds",
                "On a master, the time since the best standby had every confirmed record.",
                standbys -> min(standbys, GetMirrorStatus.Standby::lagMillis) / MILLIS_PER_SECOND);
        perRegion(
                metrics,
                "pharos_mirror_lag_bytes",
                "On a master, the confirmed bytes that the best standby lacks; -1 if unknown.",
                standbys -> (double) min(standbys, GetMirrorStatus.Standby::lagBytes));
        perRegion(
                metrics,
                "pharos_mirror_connected_standbys",
                "On a master, the standbys that are connected.",
                standbys -> (double) standbys.stream()
                        .filter(GetMirrorStatus.Standby::connected)
                        .count());
    }

    private static long min(List<GetMirrorStatus.Standby> standbys, ToLongFunction<GetMirrorStatus.Standby> lag) {
        return standbys.stream()
                .mapToLong(lag)
                .filter(value -> value >= 0)
                .min()
                .orElse(-1);
    }

    private void perRegion(
            ServerMetrics metrics, String name, String help, Function<List<GetMirrorStatus.Standby>, Double> value) {
        metrics.gauges(
                name,
                help,
                List.of("standby_region"),
                all -> mirror.standbys().stream()
                        .collect(Collectors.groupingBy(GetMirrorStatus.Standby::region))
                        .forEach((region, standbys) -> all.call(value.apply(standbys), region)));
    }

    private long savedBytes() {
        try {
            return mirror.tails.list().stream()
                    .mapToLong(GetMirrorStatus.Tail::bytes)
                    .sum();
        } catch (IOException unreadable) {
            return -1;
        }
    }
}
