package io.pharos.admin.internal.mirror;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Status;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the replicas of mirrored groups. Standbys are in no route, so it asks each replica for the others. Every server is
 * asked as soon as it is known, so a region that does not respond costs one timeout. Used once.
 */
public final class MirrorSearch {
    private final AdminClient client;
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Map<String, Status> statuses = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private final Set<GetSyncStateData.Group> atControllers = ConcurrentHashMap.newKeySet();

    private record Failure(String group, AdminException reason) {
        boolean meansNoRegion() {
            return reason.kind() != AdminException.Kind.UNREACHABLE && !reason.hasCode(ResponseCode.NO_PERMISSION);
        }
    }

    private MirrorSearch(AdminClient client) {
        this.client = client;
    }

    /**
     * All mirrored groups by name, also those whose active region is lost. The failures are the name servers that
     * did not respond, and the groups of which it is unknown whether they are mirrored.
     */
    public static Partial<List<Mirror>> everywhere(AdminClient client) {
        return everywhere(client, null);
    }

    /** The same for a caller that wants one group, or all if it is null. Other groups are not among the failures. */
    public static Partial<List<Mirror>> everywhere(AdminClient client, @Nullable String wanted) {
        MirrorSearch search = new MirrorSearch(client);
        Roster members = Roster.read(client).requireResponse();
        Partial<Map<String, Boolean>> asked = client.gather(
                        members.views().keySet(),
                        address -> search.visitNameServer(
                                address, requireNonNull(members.views().get(address))))
                .plus(members.unreachable());
        if (asked.value().isEmpty()) {
            asked.requireComplete();
        }
        return new Partial<>(search.result(), asked.failures())
                .plus(search.unknownGroups(members).stream()
                        .filter(group -> wanted == null || wanted.equals(group.target()))
                        .toList());
    }

    /** The mirrored ones among the groups of a cluster. Asks nothing if none of them has a controller. */
    public static List<Mirror> among(ClusterSnapshot cluster) {
        AdminClient client = cluster.roster().client();
        MirrorSearch search = new MirrorSearch(client);
        List<BrokerGroup> controlled = cluster.groups().stream()
                .filter(group -> !group.controllers().isEmpty())
                .toList();
        client.map(
                controlled,
                group -> search.visit(
                        group.name(),
                        group.replicas().stream()
                                .filter(replica -> replica.up() || !group.hasRegisteredReplica())
                                .map(Replica::address)
                                .toList()));
        return search.result();
    }

    /** The group of one replica; empty if it has no region. Throws if that replica does not respond. */
    public static Optional<Mirror> around(BrokerClient replica) {
        MirrorSearch search = new MirrorSearch(replica.client());
        String address = replica.ref().address();
        search.visit(replica.name(), List.of(address));
        Failure failure = search.failures.get(address);
        if (failure != null && !failure.meansNoRegion()) {
            throw failure.reason;
        }
        return search.result().stream().findFirst();
    }

    private boolean visitNameServer(String address, ClusterInfo view) {
        List<BooleanSupplier> sources = new ArrayList<>();
        view.brokers()
                .forEach((name, group) ->
                        sources.add(() -> visit(name, group.addresses().values())));
        sources.add(() -> visitControllerOf(address));
        client.map(sources, BooleanSupplier::getAsBoolean);
        return true;
    }

    /** Only a region's own controllers know its standbys once the other region is lost. */
    private boolean visitControllerOf(String nameServer) {
        ControllerAdmin admin = new ControllerAdmin(client);
        try {
            client.gather(
                    admin.inNameServer(nameServer),
                    controller -> !asked.add(controller)
                            || client.map(admin.allGroups(controller), this::visit)
                                    .isEmpty());
            return true;
        } catch (AdminException notShown) {
            return false;
        }
    }

    private boolean visit(GetSyncStateData.Group group) {
        atControllers.add(group);
        return visit(
                group.name(),
                group.replicas().stream().map(GetSyncStateData.Replica::address).toList());
    }

    private boolean visit(String group, Collection<String> addresses) {
        client.map(addresses.stream().filter(asked::add).toList(), address -> visitReplica(group, address));
        return true;
    }

    private boolean visitReplica(String group, String address) {
        Status status;
        try {
            status = read(client, address);
        } catch (AdminException failure) {
            failures.put(address, new Failure(group, failure));
            return false;
        }
        statuses.put(address, status);
        return visit(
                status.report().group(),
                Stream.concat(
                                status.report().members().stream(),
                                status.standbys().stream().map(GetMirrorStatus.Standby::address))
                        .toList());
    }

    static Status read(AdminClient client, String address) {
        return client.read(address, new GetMirrorStatus(), Status::decode);
    }

    /** The groups whose replicas are all down or deny the request. Any other refusal means that it has no region. */
    private List<Outcome> unknownGroups(Roster roster) {
        Map<String, Outcome> unknown = new TreeMap<>();
        new TreeMap<>(failures)
                .values()
                .forEach(failure -> unknown.putIfAbsent(
                        failure.group,
                        new Outcome(
                                failure.group,
                                false,
                                "no replica of " + failure.group + " could be read, so it is left out: "
                                        + failure.reason.getMessage())));
        // A group without standbys is known only to the roster once its region is lost.
        roster.missing(Scope.ALL)
                .forEach(group -> unknown.putIfAbsent(
                        group.name(),
                        new Outcome(
                                group.name(),
                                false,
                                "no replica of " + group.name() + " is registered, so it is left out")));
        unknown.keySet().removeIf(roster::isRetired);
        statuses.values().forEach(status -> unknown.remove(status.report().group()));
        failures.values().stream().filter(Failure::meansNoRegion).forEach(failure -> unknown.remove(failure.group));
        return List.copyOf(unknown.values());
    }

    private Mirror withoutReplicas(String name) {
        return new Mirror(
                name,
                new TreeMap<>(),
                new TreeMap<>(),
                atControllers.stream()
                        .filter(group -> group.name().equals(name))
                        .toList());
    }

    private List<Mirror> result() {
        Map<String, Mirror> groups = new TreeMap<>();
        statuses.forEach(
                (address, status) -> groups.computeIfAbsent(status.report().group(), this::withoutReplicas)
                        .statuses()
                        .put(address, status));
        failures.forEach((address, failure) -> Optional.ofNullable(groups.get(failure.group))
                .ifPresent(group -> group.failures().put(address, failure.reason)));
        return List.copyOf(groups.values());
    }
}
