package io.pharos.nameserver;

import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.config.NameServerKeys;
import io.pharos.nameserver.route.Liveness;
import io.pharos.nameserver.route.Routes;
import io.pharos.server.config.ServerKeys;
import java.time.Duration;

/** Configures the liveness probes of brokers and registers their metrics. */
final class ProbeSetup {
    private ProbeSetup() {}

    static Liveness of(NameServerConfig config) {
        return new Liveness(
                Duration.ofMillis(config.get(ServerKeys.PROBE_AFTER_MILLIS)),
                Duration.ofMillis(config.get(NameServerKeys.SUSPECT_AFTER_MILLIS)),
                Duration.ofSeconds(config.get(NameServerKeys.DISBELIEF_SECONDS)));
    }

    static void registerMetrics(Probes probes, Routes routes, NameServerMetrics metrics) {
        metrics.gauge(
                "pharos_own_network_distrusted",
                "1 while so many brokers are silent that all routes are kept, else 0.",
                () -> routes.distrustsItself() ? 1 : 0);
        metrics.counter("pharos_probes_sent_total", "Probes sent to unresponsive brokers.", probes::sent);
        metrics.counter("pharos_probes_answered_total", "Probe responses received.", probes::responses);
    }
}
