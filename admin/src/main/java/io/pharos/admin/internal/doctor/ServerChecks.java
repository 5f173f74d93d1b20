package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.protocol.internal.replication.Build;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds TLS certificates that end soon, and failing background jobs. Other checks report a server that does not respond. */
final class ServerChecks {
    /** As in the alert PharosCertificateExpiring. */
    private static final Duration NOTICE = Duration.ofDays(14);

    private ServerChecks() {}

    static List<Finding> examine(ClusterSnapshot cluster) {
        Instant now = Instant.ofEpochMilli(cluster.roster().client().clock().wallMillis());
        List<Finding> findings = new ArrayList<>();
        for (ClusterSnapshot.NameServer server : cluster.nameServers()) {
            String jobs = requireNonNullElse(server.details().get(Build.FAILING_JOBS_KEY), "");
            findings.addAll(failingJobs(server.address(), jobs.lines().toList()));
            certificate(server.address(), server.details().get(Build.CERTIFICATE_EXPIRY_KEY), now)
                    .ifPresent(findings::add);
        }
        cluster.groups().stream()
                .flatMap(group -> group.replicas().stream())
                .forEach(replica -> Optional.ofNullable(replica.report())
                        .flatMap(report -> certificate(
                                replica.address(),
                                report.runtime().stats().values().get(Build.CERTIFICATE_EXPIRY_KEY),
                                now))
                        .ifPresent(findings::add));
        return findings;
    }

    static List<Finding> failingJobs(String server, List<String> jobs) {
        return jobs.stream()
                .map(job -> new Finding(
                        Finding.Check.STORAGE,
                        server,
                        "a background job fails: " + job,
                        "the server retries it; see its log for the details, and check its disk"))
                .toList();
    }

    private static Optional<Finding> certificate(String server, @Nullable String expiry, Instant now) {
        return Optional.ofNullable(expiry)
                .filter(millis -> millis.matches("-?\\d{1,18}"))
                .map(millis -> Instant.ofEpochMilli(Long.parseLong(millis)))
                .filter(end -> end.isBefore(now.plus(NOTICE)))
                .map(end -> new Finding(
                        Finding.Check.ACCESS,
                        server,
                        "its TLS certificate, or an authority's, " + (end.isBefore(now) ? "has ended" : "ends") + " at "
                                + end,
                        "replace the files in tls.server.certPath and tls.server.keyPath, or in tls.server.trustCertPath;"
                                + " the server reloads them"));
    }
}
