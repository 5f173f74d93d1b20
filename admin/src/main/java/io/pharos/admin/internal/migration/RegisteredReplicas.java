package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.internal.migration.ApacheFence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The registered members of a broker group, by kind. Each client addresses one member, whatever its role.
 *
 * @param masters the Apache RocketMQ brokers that are, or were until a migration, the master
 * @param views by name server, the addresses by broker id
 * @param failures the name servers and members that did not respond
 */
record RegisteredReplicas(
        String name,
        List<BrokerClient> masters,
        List<BrokerClient> apacheSlaves,
        List<BrokerClient> pharos,
        Map<String, Map<Long, String>> views,
        List<Outcome> failures) {

    private enum Kind {
        APACHE_MASTER,
        APACHE_SLAVE,
        PHAROS
    }

    /** Throws if no name server lists the group. */
    static RegisteredReplicas find(AdminClient client, String nameOrAddress) {
        Roster roster = Roster.read(client);
        BrokerRef group = Scope.named(roster.brokers(), nameOrAddress).ref();
        Partial<Map<String, Map<Long, String>>> views =
                new Partial<>(roster.addressesOf(group.name()), roster.unreachable());
        SortedSet<String> addresses = new TreeSet<>();
        views.value().values().forEach(view -> addresses.addAll(view.values()));
        Partial<Map<String, Kind>> kinds = client.gather(addresses, address -> kind(member(client, group, address)));
        Map<Kind, List<BrokerClient>> byKind = new TreeMap<>();
        kinds.value()
                .forEach((address, kind) ->
                        byKind.computeIfAbsent(kind, first -> new ArrayList<>()).add(member(client, group, address)));
        return new RegisteredReplicas(
                group.name(),
                byKind.getOrDefault(Kind.APACHE_MASTER, List.of()),
                byKind.getOrDefault(Kind.APACHE_SLAVE, List.of()),
                byKind.getOrDefault(Kind.PHAROS, List.of()),
                views.value(),
                views.plus(kinds.failures()).failures());
    }

    private static BrokerClient member(AdminClient client, BrokerRef group, String address) {
        return new BrokerClient(client, new BrokerRef(group.cluster(), group.name(), address, List.of()));
    }

    private static Kind kind(BrokerClient member) {
        if (member.runtime().isPharos()) {
            return Kind.PHAROS;
        }
        return "SLAVE".equals(member.config().values().get("brokerRole")) ? Kind.APACHE_SLAVE : Kind.APACHE_MASTER;
    }

    static ApacheFence fence(BrokerClient apache) {
        return new ApacheFence(apache.config().values());
    }

    static List<String> addresses(List<BrokerClient> members) {
        return members.stream().map(member -> member.ref().address()).toList();
    }
}
