package io.pharos.admin.internal.doctor;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.compare.Differences;
import io.pharos.admin.internal.compare.SharedTables;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds broker groups whose quotas differ from those of their cluster's other groups. */
final class QuotaChecks {
    private static final int MAX_EXAMPLES = 5;

    private QuotaChecks() {}

    /** Skips brokers that cannot be asked, which other checks report. */
    static List<Finding> examine(AdminClient client, List<BrokerClient> brokers) {
        Map<String, Map<String, Map<QuotaSubject, Quota>>> clusters = new TreeMap<>();
        client.gather(
                        brokers,
                        broker -> requireNonNullElse(SharedTables.quotasOf(broker), Map.<QuotaSubject, Quota>of()))
                .value()
                .forEach((broker, quotas) -> clusters.computeIfAbsent(
                                String.valueOf(broker.ref().cluster()), name -> new TreeMap<>())
                        .put(broker.name(), quotas));
        return clusters.values().stream()
                .flatMap(cluster -> compare(cluster).stream())
                .toList();
    }

    private static List<Finding> compare(Map<String, Map<QuotaSubject, Quota>> byBroker) {
        Collection<Map<String, Quota>> disputed = Differences.of(byBroker).values();
        List<Finding> findings = new ArrayList<>();
        byBroker.forEach((broker, own) -> {
            List<String> missing = disputed.stream()
                    .flatMap(values -> values.values().stream())
                    .distinct()
                    .filter(quota -> !quota.equals(own.get(quota.subject())))
                    .map(quota -> quota.subject() + " (" + quota.describe() + ")")
                    .sorted()
                    .toList();
            if (!missing.isEmpty()) {
                findings.add(new Finding(
                        Finding.Check.QUOTAS_DIFFER,
                        broker,
                        "lacks quotas that other brokers have: " + Examples.of(missing, MAX_EXAMPLES),
                        remedy(broker, byBroker)));
            }
        });
        return findings;
    }

    private static String remedy(String broker, Map<String, Map<QuotaSubject, Quota>> byBroker) {
        Map<QuotaSubject, Quota> own = byBroker.getOrDefault(broker, Map.of());
        return "see 'pharos quota list', and repeat 'pharos quota set' or 'pharos quota delete' for all brokers"
                + byBroker.entrySet().stream()
                        .filter(other -> other.getValue().size() > own.size()
                                && other.getValue().entrySet().containsAll(own.entrySet()))
                        .findFirst()
                        .map(other -> "; or copy all that it lacks with 'pharos broker copy-metadata " + other.getKey()
                                + " " + broker + "'")
                        .orElse("");
    }
}
