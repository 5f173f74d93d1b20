package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.quota.QuotaAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Examples;
import io.pharos.protocol.internal.quota.Quota;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Finds broker groups whose quotas differ from those of their cluster's other groups. */
final class QuotaChecks {
    private static final int MAX_EXAMPLES = 5;

    private QuotaChecks() {}

    /** Skips brokers that cannot be asked, which other checks report. */
    static List<Finding> examine(AdminClient client, List<BrokerClient> brokers) {
        Map<String, Map<String, Set<Quota>>> clusters = new TreeMap<>();
        client.gather(brokers, QuotaAdmin::read)
                .value()
                .forEach((broker, quotas) -> clusters.computeIfAbsent(
                                String.valueOf(broker.ref().cluster()), name -> new TreeMap<>())
                        .put(broker.name(), Set.copyOf(quotas.orElse(List.of()))));
        return clusters.values().stream()
                .flatMap(cluster -> compare(cluster).stream())
                .toList();
    }

    private static List<Finding> compare(Map<String, Set<Quota>> byBroker) {
        Set<Quota> all = new HashSet<>();
        byBroker.values().forEach(all::addAll);
        List<Finding> findings = new ArrayList<>();
        byBroker.forEach((broker, own) -> {
            List<String> missing = all.stream()
                    .filter(quota -> !own.contains(quota))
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

    private static String remedy(String broker, Map<String, Set<Quota>> byBroker) {
        Set<Quota> own = byBroker.getOrDefault(broker, Set.of());
        return "see 'pharos quota list', and repeat 'pharos quota set' or 'pharos quota delete' for all brokers"
                + byBroker.entrySet().stream()
                        .filter(other -> other.getValue().size() > own.size()
                                && other.getValue().containsAll(own))
                        .findFirst()
                        .map(other -> "; or copy all that it lacks with 'pharos broker copy-metadata " + other.getKey()
                                + " " + broker + "'")
                        .orElse("");
    }
}
