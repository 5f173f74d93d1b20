package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.ControllerAdmin.Voter;
import io.pharos.admin.internal.cluster.GroupSources.Registered;
import io.pharos.admin.internal.json.NotInJson;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.ListFences;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a cluster at one moment, including those that are down. If no name server responds, there are no groups.
 *
 * @param groups by name: those that are registered, the roster's members, and those that only a controller knows
 * @param failures the name servers, members and registered replicas that could not be read. A slave is {@code GROUP/ID}.
 */
public record ClusterSnapshot(
        Roster roster,
        List<NameServer> nameServers,
        List<BrokerGroup> groups,
        List<Voter> controllers,
        List<Outcome> failures) {
    /**
     * A name server. Only Pharos has a build, fences and details.
     *
     * @param brokers the number of its broker groups; null if it did not respond
     * @param details such as its failing jobs
     * @param readOnly the broker groups that its routes have as read-only
     */
    public record NameServer(
            String address,
            @Nullable Integer brokers,
            @Nullable Build build,
            @NotInJson ExtFields details,
            @NotInJson List<FenceAdmin.Fence> fences,
            @NotInJson Set<String> readOnly) {}

    /** Queries every server, also those that are not registered, to learn why. */
    public static ClusterSnapshot read(AdminClient client) {
        return read(client, client.nameServers(), true);
    }

    /** As {@link #read(Roster, boolean)}, for the members that these name servers know. */
    public static ClusterSnapshot read(AdminClient client, List<String> nameServers, boolean searchAbsent) {
        return read(Roster.read(client, nameServers), searchAbsent);
    }

    /** A caller that polls need not {@code searchAbsent}, which costs a timeout for each host that is down. */
    public static ClusterSnapshot read(Roster roster, boolean searchAbsent) {
        AdminClient client = roster.client();
        Partial<Map<String, NameServer>> responding =
                client.gather(roster.views().keySet(), address -> nameServer(roster, address));
        List<NameServer> nameServers = Stream.concat(client.nameServers().stream(), roster.views().keySet().stream())
                .distinct()
                .map(address -> responding.value().getOrDefault(address, withoutDetails(roster, address)))
                .toList();
        Map<String, BrokerData> registrations = roster.registrations();
        Map<String, List<Registered>> processes =
                client.map(registrations.keySet(), name -> processes(client, requireNonNull(registrations.get(name))));
        List<Registered> all = processes.values().stream().flatMap(List::stream).toList();

        ControllerAdmin admin = new ControllerAdmin(client);
        List<Voter> voters = admin.voters(
                all.isEmpty() && !roster.views().isEmpty() ? admin.inNameServers() : GroupSources.controllersOf(all));
        // No running broker names the controller of the only such group while that is down.
        boolean mayLackGroup = !roster.isKept()
                || !registrations.keySet().containsAll(roster.groups().keySet());
        List<Voter> sources = searchAbsent && mayLackGroup && voters.isEmpty() && !all.isEmpty()
                ? admin.voters(admin.inNameServers())
                : voters;
        Map<String, GetSyncStateData.Group> absent = admin.groupsExcept(sources, registrations.keySet());

        Set<String> names = new TreeSet<>(registrations.keySet());
        names.addAll(absent.keySet());
        roster.missing(Scope.ALL).forEach(group -> names.add(group.name()));
        if (searchAbsent) {
            roster.refused().forEach(broker -> names.add(broker.name()));
        }
        Map<String, BrokerGroup> groups = client.map(names, name -> {
            List<Registered> own = processes.getOrDefault(name, List.of());
            List<String> controllers = absent.containsKey(name)
                    ? sources.stream().map(Voter::address).toList()
                    : GroupSources.controllersOf(own);
            return new GroupSources(
                            name,
                            own,
                            roster.lastAddressesOf(name),
                            own.isEmpty() ? absent.get(name) : admin.decided(voters, controllers, name))
                    .describe(
                            roster.clusterOf(name),
                            controllers,
                            nameServers.stream()
                                    .filter(server -> server.readOnly.contains(name))
                                    .map(NameServer::address)
                                    .toList(),
                            address -> searchAbsent
                                    ? report(client, name, address, false)
                                    : new Partial<>(Optional.empty(), List.of()));
        });
        List<Outcome> failures = new ArrayList<>(roster.unreachable());
        failures.addAll(roster.failures(Scope.ALL));
        all.forEach(
                process -> failures.addAll(Stream.ofNullable(process.failure()).toList()));
        failures.addAll(responding.failures());
        return new ClusterSnapshot(roster, nameServers, List.copyOf(groups.values()), voters, failures);
    }

    private static NameServer nameServer(Roster roster, String address) {
        Command response = roster.client().call(address, new ListFences(), ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        boolean isPharos = response.code() == ResponseCode.SUCCESS;
        List<FenceAdmin.Fence> fences = isPharos ? FenceAdmin.decode(address, response.body()) : List.of();
        Set<String> readOnly = new TreeSet<>(new TopicRoutes(roster.client()).readOnlyBrokers(address));
        fences.stream()
                .filter(fence -> fence.topic() == null)
                .forEach(fence -> readOnly.add(String.valueOf(fence.broker())));
        return new NameServer(
                address,
                withoutDetails(roster, address).brokers,
                isPharos ? Build.from(response.ext()::get) : null,
                response.ext(),
                fences,
                readOnly);
    }

    private static NameServer withoutDetails(Roster roster, String address) {
        ClusterInfo view = roster.views().get(address);
        return new NameServer(
                address,
                view == null ? null : view.brokers().size(),
                null,
                ExtFields.builder().build(),
                List.of(),
                Set.of());
    }

    private static List<Registered> processes(AdminClient client, BrokerData group) {
        return List.copyOf(client.map(group.addresses().keySet(), id -> {
                    String address = requireNonNull(group.addresses().get(id));
                    Partial<Optional<Report>> report =
                            report(client, group.brokerName() + (id == 0 ? "" : "/" + id), address, id == 0);
                    return new Registered(
                            id,
                            address,
                            report.value().orElse(null),
                            report.failures().stream().findFirst().orElse(null));
                })
                .values());
    }

    private static Partial<Optional<Report>> report(AdminClient client, String name, String address, boolean isMaster) {
        return AdminClient.attempt(name, label -> Report.read(BrokerClient.at(client, label, address), isMaster));
    }

    /** The groups that are expected to serve. A drained or removed one is among them only while it runs. */
    public List<BrokerGroup> members() {
        return groups.stream()
                .filter(group -> group.isRunning() || !roster.isRetired(group.name()))
                .toList();
    }

    public Optional<BrokerGroup> group(String name) {
        return groups.stream().filter(group -> group.name().equals(name)).findFirst();
    }

    public List<BrokerGroup> replicated() {
        return groups.stream().filter(BrokerGroup::isReplicated).toList();
    }

    /** The running name servers and brokers of a Pharos release before 1.5, each as its kind and its address. */
    public List<String> unsupportedServers() {
        return Stream.concat(
                        nameServers.stream()
                                .filter(server -> isUnsupported(server.build))
                                .map(server -> "name server " + server.address),
                        groups.stream()
                                .flatMap(group -> group.replicas().stream())
                                .filter(replica -> replica.up() && isUnsupported(replica.build()))
                                .map(replica -> "broker " + replica.address()))
                .toList();
    }

    private static boolean isUnsupported(@Nullable Build build) {
        return build != null && !build.isSupported();
    }

    public List<FenceAdmin.Fence> fences() {
        return nameServers.stream().flatMap(server -> server.fences.stream()).toList();
    }
}
