package io.pharos.server;

import io.pharos.protocol.internal.replication.Build;
import io.pharos.remoting.internal.PortGuard;
import java.util.List;
import java.util.Map;

/** Reports when the TLS certificate of a server's port ends. */
public record CertificateExpiry(PortGuard port) {
    public void show(ServerMetrics metrics) {
        metrics.gauges(
                "pharos_tls_certificate_expiry_timestamp_seconds",
                "When the configured TLS certificate ends.",
                List.of(),
                values -> port.certificateExpiry().ifPresent(end -> values.call((double) end.getEpochSecond())));
    }

    /** The fields that the tools read. */
    public Map<String, String> fields() {
        return port.certificateExpiry()
                .map(end -> Map.of(Build.CERTIFICATE_EXPIRY_KEY, Long.toString(end.toEpochMilli())))
                .orElse(Map.of());
    }
}
