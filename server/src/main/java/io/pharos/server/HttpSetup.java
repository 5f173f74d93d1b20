package io.pharos.server;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.remoting.BindFailed;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.server.http.HttpEndpoint;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Creates the HTTP endpoint from the configuration. */
public final class HttpSetup {
    private static final int OFF = -1;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private HttpSetup() {}

    /**
     * Starts the endpoint. Returns null if it is disabled.
     *
     * @throws BindFailed if the address cannot be bound
     */
    public static @Nullable HttpEndpoint start(
            Settings config, PrometheusRegistry metrics, Vitals vitals, Scheduler scheduler, Clock clock)
            throws IOException {
        int port = config.whole(ServerKeys.METRICS_PORT);
        if (port == OFF) {
            return null;
        }
        BindFailed.Setting keys = new BindFailed.Setting(
                ServerKeys.METRICS_ADDRESS.name(),
                ServerKeys.METRICS_PORT.name(),
                ", which is " + ServerKeys.LISTEN_PORT.name()
                        + " + 10000 unless it is set, or switch the metrics endpoint off with "
                        + ServerKeys.METRICS_PORT.name() + "=" + OFF);
        HttpEndpoint.Setup setup =
                new HttpEndpoint.Setup(config.get(ServerKeys.METRICS_ADDRESS), port, keys, REQUEST_TIMEOUT);
        return HttpEndpoint.start(setup, metrics, vitals::health, vitals::readiness, scheduler, clock);
    }
}
