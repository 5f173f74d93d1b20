package io.pharos.admin.internal.doctor;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.internal.network.Networks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds servers that the clients of another network cannot reach. */
final class NetworkChecks {
    private static final String ADVERTISED = "advertisedAddresses";

    private NetworkChecks() {}

    /** Compares the networks of each replica with those of the name servers. A slave's fault would otherwise show only at its election. */
    static List<Finding> examine(ClusterSnapshot cluster) {
        AdminClient client = cluster.roster().client();
        Collection<KeyValues> nameServers = client.gather(
                        cluster.roster().views().keySet(), new ConfigAdmin(client)::nameServerConfig)
                .value()
                .values();
        Set<String> networks = new TreeSet<>();
        Set<String> aliased = new TreeSet<>();
        for (KeyValues config : nameServers) {
            networks.addAll(keys(config, "networkListeners"));
            aliased.addAll(keys(config, "networkAliases"));
        }
        List<Finding> findings = new ArrayList<>();
        for (BrokerGroup group : nameServers.isEmpty() ? List.<BrokerGroup>of() : cluster.members()) {
            Map<String, Set<String>> advertised = new TreeMap<>();
            group.replicas()
                    .forEach(replica -> Optional.ofNullable(replica.report())
                            .ifPresent(report -> advertised.put(replica.address(), keys(report.config(), ADVERTISED))));
            advertised.forEach((address, own) -> {
                String subject = group.name() + " at " + address;
                own.stream()
                        .filter(network -> !networks.contains(network))
                        .forEach(
                                network -> findings.add(
                                        new Finding(
                                                Finding.Check.ADVERTISED_ADDRESS,
                                                subject,
                                                "advertises an address in network " + network
                                                        + ", which no name server has"
                                                        + (networks.isEmpty()
                                                                ? ""
                                                                : "; they have " + String.join(", ", networks)),
                                                "correct the name in its " + ADVERTISED
                                                        + " and restart it, or add the network to networkListeners of each name server")));
                networks.stream()
                        .filter(network -> networks.containsAll(own)
                                && !own.contains(network)
                                && !aliased.contains(network + "/" + address))
                        .filter(network -> advertised.values().stream().anyMatch(other -> other.contains(network)))
                        .forEach(network -> findings.add(new Finding(
                                Finding.Check.ADVERTISED_ADDRESS,
                                subject,
                                "has no address in network " + network + ", unlike other replicas of its group",
                                "add " + network + "=HOST:PORT to its " + ADVERTISED + ", and restart it")));
            });
        }
        return findings;
    }

    /** For a caller in another network: the finding for a replica that has no address there. */
    static Finding unreachableReplica(String group, String address) {
        return new Finding(
                Finding.Check.ADVERTISED_ADDRESS,
                group + " at " + address,
                "is registered, but has no address in the network of this host",
                "add this network to its " + ADVERTISED
                        + ", under the name that it has in the name servers' networkListeners");
    }

    /** The same for a controller. */
    static Finding unreachableController(String address) {
        return new Finding(
                Finding.Check.NOT_CHECKED,
                address,
                "the controller has no address in the network of this host",
                "add it to networkAliases of each name server, or run the command in the servers' network");
    }

    private static Set<String> keys(KeyValues config, String key) {
        return config.has(key) ? config.get(key, Networks::pairs).keySet() : Set.of();
    }
}
