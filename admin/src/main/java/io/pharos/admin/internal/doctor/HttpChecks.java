package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds ports of the HTTP API that their clients cannot rely on. */
final class HttpChecks {
    private static final String PORT_KEY = "httpServerPort";

    private HttpChecks() {}

    static List<Finding> examine(BrokerGroup group) {
        Map<String, Map<String, String>> configs = new TreeMap<>();
        for (Replica replica : group.replicas()) {
            Report report = replica.report();
            if (report != null) {
                configs.put(replica.address(), report.config().values());
            }
        }
        return examine(group.name(), configs);
    }

    /** {@code configs} has the settings of each replica, by address. Apache RocketMQ has no key for the HTTP port. */
    static List<Finding> examine(String group, Map<String, Map<String, String>> configs) {
        List<Finding> findings = new ArrayList<>();
        List<String> serving = new ArrayList<>();
        List<String> closed = new ArrayList<>();
        configs.forEach((address, config) -> {
            if ("-1".equals(config.get(PORT_KEY))) {
                closed.add(address);
            } else if (config.containsKey(PORT_KEY)) {
                serving.add(address);
                if (hasRemoteUsers(config)) {
                    examineTls(address, config).ifPresent(findings::add);
                }
            }
        });
        if (!serving.isEmpty() && !closed.isEmpty()) {
            findings.add(new Finding(
                    Finding.Check.DRIFT,
                    group,
                    "serves HTTP only at " + String.join(", ", serving) + ", which its other replicas cannot replace",
                    "set " + PORT_KEY + " on " + String.join(", ", closed) + ", and restart that"));
        }
        return findings;
    }

    private static Optional<Finding> examineTls(String address, Map<String, String> config) {
        if ("disabled".equals(config.get("tls.server.mode"))) {
            return Optional.of(new Finding(
                    Finding.Check.ACCESS,
                    address,
                    "refuses all HTTP clients on other hosts, because they need a user, and their secret needs TLS",
                    "set tls.server.mode=permissive and a certificate, and restart it"));
        }
        // A broker does not report a key whose value is empty.
        return config.containsKey("tls.server.certPath")
                ? Optional.empty()
                : Optional.of(new Finding(
                        Finding.Check.ACCESS,
                        address,
                        "has no certificate that HTTP clients on other hosts can verify, and their secret needs TLS",
                        "set tls.server.certPath and tls.server.keyPath, and restart it"));
    }

    private static boolean hasRemoteUsers(Map<String, String> config) {
        return Stream.of("authenticationEnabled", "aclEnable", "clientSigned")
                        .map(config::get)
                        .anyMatch("true"::equals)
                && !config.getOrDefault("bindAddress", "").matches("localhost|127\\.[\\d.]+|::1");
    }
}
