package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.protocol.namesrv.UpdateNamesrvConfig;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds and removes name servers in the run-time settings of the running servers, which store them. Can be repeated. */
public record NameServerChanges(AdminClient client, Waiter waiter) {
    private static final String BROKER_KEY = "namesrvAddr";
    private static final String PEERS_KEY = "peers";
    private static final String REMOVED_KEY = "since";

    /** The key-value store cannot list its namespaces. These are the ones that Pharos uses. */
    private static final List<String> NAMESPACES =
            List.of("ORDER_TOPIC_CONFIG", "PHAROS_SLOTS", Permits.NAMESPACE, RestartStatus.NAMESPACE);

    /** Returns all name servers, once the new one lists every broker. */
    public List<String> add(String address) throws InterruptedException {
        Addresses.check(address);
        waiter.until(() -> Runs.of(client, Server.Role.NAMESERVER, address).equals(Runs.DOWN)
                ? Refusal.forNow("start the name server at " + address)
                : Optional.empty());
        ClusterView cluster = ClusterView.read(client);
        List<String> current = registered(cluster);
        List<String> others = current.stream()
                .filter(other -> !Addresses.same(other, address))
                .toList();
        List<String> next = others.size() < current.size()
                ? current
                : Stream.concat(current.stream(), Stream.of(address)).toList();
        if (!checksRights(address)) {
            registerFirst(cluster, address, others, next);
        }
        // It gets fences and entries before any route, so that it never routes writes to a fenced broker.
        copyEntries(others, address);
        setPeers(next);
        waiter.until(() -> fences(List.of(address)).containsAll(fences(others))
                ? Optional.empty()
                : Refusal.forNow(address + " has not learned the fences of its peers"));
        setOnBrokers(cluster, next);
        waiter.until(() -> {
            Set<String> missing = new TreeSet<>(running(ClusterView.read(client)));
            client.read(address, new GetBrokerClusterInfo(), ClusterInfo::decode)
                    .brokers()
                    .values()
                    .forEach(data -> missing.removeAll(data.addresses().values()));
            return missing.isEmpty()
                    ? Optional.empty()
                    : Refusal.forNow("the brokers " + missing + " have not registered with " + address);
        });
        client.call(address, new DeleteKvConfig(PutKvConfig.REMOVED_NAMESPACE, REMOVED_KEY));
        waiter.report("added name server " + address);
        return next;
    }

    /** A secured name server accepts a user's change only once it has a broker to ask. The probe changes nothing. */
    private boolean checksRights(String address) {
        return client.call(address, new DeleteKvConfig(Permits.NAMESPACE, "probe"), ResponseCode.SERVICE_NOT_AVAILABLE)
                        .code()
                == ResponseCode.SUCCESS;
    }

    private void registerFirst(ClusterView cluster, String address, List<String> others, List<String> next)
            throws InterruptedException {
        if (!fences(List.of(address)).containsAll(fences(others))) {
            throw AdminException.rejected(
                    address + " needs brokers to check your rights, and would then route writes to"
                            + " fenced ones; set peers in its file, or sign with the servers' credential");
        }
        setOnBrokers(cluster, next);
        waiter.until(() -> checksRights(address)
                ? Optional.empty()
                : Refusal.forNow("no broker has registered with " + address + " that can check your rights"));
    }

    /** Returns the remaining name servers. The brokers unregister from the removed one. */
    public List<String> remove(String address) {
        Addresses.check(address);
        ClusterView cluster = ClusterView.read(client);
        List<String> current = registered(cluster);
        List<String> next = current.stream()
                .filter(other -> !Addresses.same(other, address))
                .toList();
        long responding = next.stream()
                .filter(other -> !Runs.of(client, Server.Role.NAMESERVER, other).equals(Runs.DOWN))
                .count();
        if (responding <= next.size() / 2) {
            throw AdminException.rejected("without " + address + ", only " + responding + " of " + next.size()
                    + " name servers would respond; start or add another one first");
        }
        setPeers(next);
        if (next.size() < current.size()) {
            stopRouteQueries(address);
        }
        setOnBrokers(cluster, next);
        waiter.report("removed name server " + address);
        return next;
    }

    /** The brokers leave one by one. A client would keep the last route that it gets, which may have only a slave. */
    private void stopRouteQueries(String address) {
        try {
            client.call(
                    address,
                    new PutKvConfig(
                            PutKvConfig.REMOVED_NAMESPACE,
                            REMOVED_KEY,
                            Long.toString(client.clock().wallMillis())));
        } catch (AdminException failure) {
            waiter.report("warning: stop " + address
                    + " now if it still runs, because its clients get incomplete routes: " + failure.getMessage());
        }
    }

    /** The name servers of the brokers. The caller's own list may be outdated. */
    private List<String> registered(ClusterView cluster) {
        List<String> all = new ArrayList<>();
        for (String broker : running(cluster)) {
            KeyValues config = BrokerClient.at(client, broker).config();
            if (config.isTrue("fetchNameSrvAddrByDnsLookup")) {
                throw AdminException.rejected(
                        "broker " + broker + " finds its name servers in DNS; change the DNS record instead");
            }
            for (String address : ControllerAdmin.addresses(config.values().getOrDefault(BROKER_KEY, ""))) {
                if (Addresses.find(all, address).isEmpty()) {
                    all.add(address);
                }
            }
        }
        return all.isEmpty() ? cluster.nameServers() : all;
    }

    private static List<String> running(ClusterView cluster) {
        return cluster.views().keySet().stream()
                .flatMap(address -> cluster.brokersAt(address).stream())
                .distinct()
                .toList();
    }

    private void setOnBrokers(ClusterView cluster, List<String> nameServers) {
        // A standby is in no route, but needs the list when its region takes over.
        Stream<String> standbys = cluster.servers().stream()
                .filter(server -> cluster.standby(server)
                        .filter(standby -> standby.role() != null)
                        .isPresent())
                .map(Server::address);
        List<String> running =
                Stream.concat(running(cluster).stream(), standbys).distinct().toList();
        String list = String.join(";", nameServers);
        running.forEach(broker -> BrokerClient.at(client, broker).updateConfig(Map.of(BROKER_KEY, list)));
        cluster.servers().stream()
                .filter(server -> server.role() != Server.Role.NAMESERVER && !running.contains(server.address()))
                .forEach(server -> waiter.report(
                        "warning: " + server + " is down and keeps its list; repeat this command if it returns"));
    }

    private void setPeers(List<String> nameServers) {
        for (String address : nameServers) {
            if (Runs.of(client, Server.Role.NAMESERVER, address).equals(Runs.DOWN)) {
                waiter.report("warning: name server " + address
                        + " is down and keeps its peers; repeat this command if it returns");
                continue;
            }

            client.call(
                    address,
                    new UpdateNamesrvConfig(KeyValues.encode(Map.of(PEERS_KEY, String.join(";", nameServers)))));
        }
    }

    private void copyEntries(List<String> from, String to) {
        for (String namespace : NAMESPACES) {
            SharedTable target = new SharedTable(client, List.of(to), namespace);
            Map<String, String> present = target.read().iterator().next();
            Map<String, String> entries = new TreeMap<>();
            client.gather(from, source -> new SharedTable(client, List.of(source), namespace).read())
                    .value()
                    .values()
                    .forEach(tables -> tables.forEach(entries::putAll));
            entries.keySet().removeAll(present.keySet());
            entries.forEach(target::put);
        }
    }

    private Set<String> fences(List<String> nameServers) {
        return new FenceAdmin(client)
                .list(nameServers).value().stream()
                        .map(fence -> fence.broker() + " " + fence.topic())
                        .collect(Collectors.toSet());
    }
}
