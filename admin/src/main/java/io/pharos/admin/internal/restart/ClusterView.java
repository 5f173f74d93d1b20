package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link ClusterSnapshot} as a list of servers that can be stopped.
 *
 * @param nameServers today's, even if the caller was given fewer or outdated ones
 * @param mirrors the groups that have a second region
 */
record ClusterView(
        List<String> nameServers,
        Roster roster,
        List<BrokerGroup> groups,
        List<ControllerAdmin.Voter> controllers,
        List<MirrorSummary> mirrors) {
    static ClusterView read(AdminClient client) {
        Roster roster = Roster.read(client);
        List<String> nameServers = allNameServers(client, roster.views(), roster.brokers());
        ClusterSnapshot cluster = nameServers.equals(client.nameServers())
                ? ClusterSnapshot.read(roster, false)
                : ClusterSnapshot.read(client, nameServers, false);
        List<MirrorSummary> mirrors =
                MirrorSearch.among(cluster).stream().map(MirrorSummary::of).toList();
        return new ClusterView(
                nameServers, cluster.roster().requireResponse(), cluster.groups(), cluster.controllers(), mirrors);
    }

    /** Of the name servers that responded. */
    Map<String, ClusterInfo> views() {
        return roster.views();
    }

    List<BrokerGroup> replicated() {
        return groups.stream().filter(BrokerGroup::isReplicated).toList();
    }

    /** A group's replicas outside its active region, with those that are down. They are in no route. */
    List<MirrorSummary.Replica> standbys(String group) {
        return mirrors.stream()
                .filter(mirror -> mirror.broker().equals(group))
                .flatMap(mirror -> mirror.replicas().stream()
                        .filter(replica ->
                                replica.region() != null && !replica.region().equals(mirror.activeRegion())))
                .toList();
    }

    Optional<MirrorSummary.Replica> standby(Server server) {
        return standbys(server.group()).stream()
                .filter(standby -> standby.address().equals(server.address()))
                .findFirst();
    }

    /** Permits exclude each other only if all callers use the same name servers, so a broker's list wins. */
    private static List<String> allNameServers(
            AdminClient client, Map<String, ClusterInfo> views, List<BrokerClient> brokers) {
        List<String> processes = brokers.stream()
                .flatMap(broker ->
                        Stream.concat(Stream.ofNullable(broker.ref().master()), broker.ref().slaves().stream()))
                .toList();
        for (String address : processes) {
            try {
                return choose(
                        client.nameServers(),
                        views,
                        BrokerClient.at(client, address).config());
            } catch (AdminException failure) {
                if (failure.kind() != AdminException.Kind.UNREACHABLE) {
                    throw failure;
                }
            }
        }
        return client.nameServers();
    }

    /**
     * The caller's list stays if the broker's lacks a name server that is in use. The broker then has an outdated list, or
     * knows the name servers by addresses that may not work from this host.
     */
    private static List<String> choose(List<String> given, Map<String, ClusterInfo> views, KeyValues brokerConfig) {
        List<String> configured =
                ControllerAdmin.addresses(brokerConfig.values().getOrDefault("namesrvAddr", ""));
        if (configured.size() > given.size()) {
            return configured;
        }
        List<String> translated = configured.stream()
                .map(address -> Addresses.find(given, address).orElse(address))
                .toList();
        boolean coversAllInUse = views.entrySet().stream()
                .allMatch(view -> view.getValue().brokers().isEmpty() || translated.contains(view.getKey()));
        return coversAllInUse && !translated.containsAll(given) && !brokerConfig.isTrue("fetchNameSrvAddrByDnsLookup")
                ? translated
                : given;
    }

    /** A group that is replicated. */
    Optional<BrokerGroup> group(String name) {
        return replicated().stream().filter(group -> group.name().equals(name)).findFirst();
    }

    /** Name servers, slaves and standbys, masters and brokers without replicas, in this order. Leaves out groups that are down. */
    List<Server> servers() {
        List<Server> servers = new ArrayList<>();
        nameServers.forEach(address -> servers.add(new Server(Server.Role.NAMESERVER, "", address)));
        for (BrokerGroup group : groups) {
            for (Replica replica : group.replicas()) {
                if (group.hasRegisteredReplica()
                        && group.replica(replica.address()).orElseThrow().equals(replica)) {
                    Server.Role role = replica.role() == Replica.Role.MASTER ? Server.Role.MASTER : Server.Role.SLAVE;
                    servers.add(new Server(
                            group.replicas().size() == 1 && role == Server.Role.MASTER ? Server.Role.BROKER : role,
                            group.name(),
                            replica.address()));
                }
            }
        }
        for (MirrorSummary mirror : mirrors) {
            standbys(mirror.broker())
                    .forEach(standby -> servers.add(new Server(Server.Role.SLAVE, mirror.broker(), standby.address())));
        }
        servers.sort(Comparator.comparing(Server::role));
        return servers;
    }

    /** The server at an address. A controller's address stands for its name server. */
    Optional<Server> find(AdminClient client, String address) {
        List<Server> servers = servers();
        return Addresses.find(servers.stream().map(Server::address).toList(), address)
                .or(() -> views().keySet().stream()
                        .filter(nameServer -> controllerOf(client, nameServer)
                                .filter(own -> Addresses.same(own, address))
                                .isPresent())
                        .findFirst())
                .flatMap(found -> servers.stream()
                        .filter(server -> server.address().equals(found))
                        .findFirst());
    }

    /** The address of the controller in a running name server. */
    static Optional<String> controllerOf(AdminClient client, String nameServer) {
        return new ControllerAdmin(client).hostedBy(nameServer);
    }

    /** The brokers that a name server lists. */
    Set<String> brokersAt(String nameServer) {
        ClusterInfo view = views().get(nameServer);
        return view == null
                ? Set.of()
                : view.brokers().values().stream()
                        .flatMap(data -> data.addresses().values().stream())
                        .collect(Collectors.toSet());
    }
}
