package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.json.NotInJson;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.controller.RemoveReplicas;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Queries the controllers and moves the master role. */
public final class ControllerAdmin {

    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(3);

    private final AdminClient client;

    public ControllerAdmin(AdminClient client) {
        this.client = client;
    }

    /** What a controller does in its Raft group. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** It knows no leader. */
        NO_LEADER,
        /** It did not respond. */
        FAILED
    }

    /** One controller. {@code problem} is null if it has none, and {@code build} if it reports none. */
    public record Voter(
            String address,
            Role role,
            @Nullable String problem,
            @Nullable Build build,
            @NotInJson boolean deniesCaller) {

        /** Whether it takes part in a Raft group that has a leader. */
        public boolean isHealthy() {
            return problem == null && (role == Role.LEADER || role == Role.FOLLOWER);
        }
    }

    /** The outcome of an election. */
    public record Elected(String broker, long masterId, String address, long epoch) {}

    /** The addresses in a value of {@code controllerAddr}. */
    public static List<String> addresses(String list) {
        return Stream.of(list.split("[;,]", -1))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    /** The addresses of all controllers by id, as one of them knows them. */
    public SortedMap<String, String> members(String controller) {
        String peers =
                client.call(controller, new GetControllerMetadata()).ext().get("peers");
        SortedMap<String, String> members = new TreeMap<>();
        addresses(requireNonNullElse(peers, "")).stream()
                .map(peer -> peer.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> members.put(pair[0], pair[1]));
        return members;
    }

    /** Queries each controller. */
    public List<Voter> voters(Collection<String> addresses) {
        return List.copyOf(client.map(addresses, this::voter).values());
    }

    private Voter voter(String address) {
        try {
            Command response = client.call(address, new GetControllerMetadata());
            String leader = response.ext().get("controllerLeaderAddress");
            Role follower = leader == null || leader.isEmpty() ? Role.NO_LEADER : Role.FOLLOWER;
            Role role = Boolean.parseBoolean(response.ext().get("isLeader")) ? Role.LEADER : follower;
            String remark = response.remark();
            Build build = response.ext().get(Build.VERSION_KEY) == null ? null : Build.from(response.ext()::get);
            return new Voter(address, role, remark == null || remark.isBlank() ? null : remark, build, false);
        } catch (AdminException failure) {
            return new Voter(
                    address,
                    Role.FAILED,
                    failure.getMessage().replace("from broker", "from controller"),
                    null,
                    failure.hasCode(ResponseCode.NO_PERMISSION));
        }
    }

    /** The leader's view of a group; empty if it does not know the group. */
    Optional<GetSyncStateData.Group> group(String leader, String name) {
        return client.read(leader, new GetSyncStateData(List.of(name)), GetSyncStateData::decodeGroups).stream()
                .findFirst();
    }

    /** The leader's view of all groups. Apache RocketMQ's controller returns none. */
    public List<GetSyncStateData.Group> allGroups(String leader) {
        return client.read(leader, new GetSyncStateData(List.of(), true), GetSyncStateData::decodeGroups);
    }

    /** The view of a group that the leader among its controllers has; null without one that responds. */
    GetSyncStateData.@Nullable Group decided(List<Voter> voters, List<String> controllers, String name) {
        return voters.stream()
                .filter(voter -> voter.role() == Role.LEADER && controllers.contains(voter.address()))
                .findFirst()
                .flatMap(leader -> AdminClient.attempt(leader.address(), address -> group(address, name))
                        .value())
                .flatMap(group -> group)
                .orElse(null);
    }

    /** The other groups of the leaders that respond, by name. */
    Map<String, GetSyncStateData.Group> groupsExcept(List<Voter> voters, Set<String> names) {
        return voters.stream()
                .filter(voter -> voter.role() == Role.LEADER)
                .flatMap(leader -> AdminClient.attempt(leader.address(), this::allGroups).value().stream())
                .flatMap(List::stream)
                .filter(group -> !names.contains(group.name()))
                .collect(Collectors.toMap(GetSyncStateData.Group::name, group -> group, (first, other) -> first));
    }

    /** The controllers in the configuration of the name servers that show it to this caller. */
    List<String> inNameServers() {
        return client.gather(client.nameServers(), this::inNameServer).value().values().stream()
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    /** The controllers in the configuration of one name server. */
    public List<String> inNameServer(String address) {
        KeyValues config = new ConfigAdmin(client).nameServerConfig(address);
        return !config.isTrue("enableControllerInNamesrv")
                ? List.of()
                : addresses(config.values().getOrDefault("controllerDLegerPeers", "")).stream()
                        .map(peer -> peer.substring(peer.indexOf('-') + 1))
                        .toList();
    }

    /** The address of the controller in a running name server. */
    public Optional<String> hostedBy(String nameServer) {
        KeyValues config = new ConfigAdmin(client).nameServerConfig(nameServer);
        String prefix = config.values().get("controllerDLegerSelfId") + "-";
        return !config.isTrue("enableControllerInNamesrv")
                ? Optional.empty()
                : addresses(config.values().getOrDefault("controllerDLegerPeers", "")).stream()
                        .filter(peer -> peer.startsWith(prefix))
                        .map(peer -> peer.substring(prefix.length()))
                        .findFirst();
    }

    /** The controllers that a group's replicas are configured with, or the name servers' if none is registered. */
    public List<String> controllersOf(String broker) {
        return controllersOf(broker, false);
    }

    /** The same. If {@code mayBeRemoved}, the name servers' controllers need not know the group. */
    public List<String> controllersOf(String broker, boolean mayBeRemoved) {
        BrokerRef ref;
        try {
            ref = Survey.one(client, broker).ref();
        } catch (AdminException unregistered) {
            List<String> controllers = inNameServers();
            if (controllers.isEmpty()
                    || (!mayBeRemoved && group(leader(controllers), broker).isEmpty())) {
                throw unregistered;
            }
            return controllers;
        }
        List<String> replicas = Stream.concat(ref.slaves().stream(), Stream.ofNullable(ref.master()))
                .toList();
        AdminException last = AdminException.rejected("broker " + broker + " has no registered replica");
        for (String address : replicas) {
            try {
                String list = BrokerClient.at(client, ref.name(), address)
                        .runtime()
                        .stats()
                        .values()
                        .get(RuntimeKeys.CONTROLLER_ADDR);
                if (list != null) {
                    return addresses(list);
                }
                last = AdminException.rejected("broker " + broker + " does not run under a Pharos controller; set"
                        + " enableControllerMode=true, or change brokerRole and brokerId by hand");
                break;
            } catch (AdminException failure) {
                last = failure;
            }
        }
        throw last;
    }

    /**
     * Moves the master role.
     *
     * @param replica null for the best other member of the sync state set
     * @param force also elects a replica that may lack acknowledged messages
     */
    public Elected elect(List<String> controllers, String broker, @Nullable Long replica, boolean force) {
        String leader = leader(controllers);

        ExtFields result = client.call(leader, new ElectMaster(broker, replica == null ? -1 : replica, force))
                .ext();
        return AdminClient.decode(
                leader,
                result,
                fields -> new Elected(
                        broker,
                        Long.parseLong(String.valueOf(fields.get("masterBrokerId"))),
                        String.valueOf(fields.get("masterAddress")),
                        Long.parseLong(String.valueOf(fields.get("masterEpoch")))));
    }

    /** Asks each replica for its log, and says what a forced election would lose. Changes nothing. */
    public ForcedElection preview(List<String> controllers, String broker, @Nullable Long replica) {
        GetSyncStateData.Group group = group(leader(controllers), broker)
                .orElseThrow(() -> AdminException.rejected(
                        "the controller knows no broker group " + broker + "; start its replicas"));
        return copies(group).choose(replica);
    }

    /** Asks each replica for its log. */
    public LogCopies copies(GetSyncStateData.Group group) {
        Collection<ForcedElection.Report> reports = client.map(
                        group.replicas(), member -> new ForcedElection.Report(member, runtime(group.name(), member)))
                .values();
        return new LogCopies(
                group.name(),
                reports.stream()
                        .sorted(Comparator.comparingLong(
                                report -> report.member().id()))
                        .toList());
    }

    private Map<String, String> runtime(String broker, GetSyncStateData.Replica member) {
        if (member.alive()) {
            // A running replica that cannot be asked may have the best log, so that is an error.
            return runtimeAt(broker, member.address());
        }
        // A new controller leader counts a replica as down until its first heartbeat.
        try {
            Map<String, String> runtime = runtimeAt(broker, member.address());
            return Long.toString(member.id()).equals(runtime.get(RuntimeKeys.REPLICA_ID)) ? runtime : Map.of();
        } catch (AdminException down) {
            return Map.of();
        }
    }

    private Map<String, String> runtimeAt(String broker, String address) {
        return BrokerClient.at(client, broker, address).runtime().stats().values();
    }

    /** The removal of a replica, or of a whole group for null. The caller of {@link #remove} or {@link #removeGroup} ends it. */
    public ResumableChange removalOf(Roster members, String broker, @Nullable Long replica) {
        return ResumableChange.ofNameServers(
                client, members.views().keySet(), "replica", broker, String.valueOf(replica));
    }

    /** Makes the controller forget a replica that is down and not in the sync state set. */
    public void remove(Roster members, List<String> controllers, String broker, long replica) {
        forget(removalOf(members, broker, replica), leader(controllers), broker, List.of(replica));
        try {
            members.change(new ChangeBrokerRoster(broker, null, replica));
        } catch (AdminException unchanged) {
            // The replica is removed. Its record only shows while the controllers have no leader.
        }
    }

    /** Makes the controller forget a group whose replicas are all down. */
    public void removeGroup(Roster members, List<String> controllers, String broker) {
        forget(removalOf(members, broker, null), leader(controllers), broker, List.of());
    }

    /** No ids stand for all. */
    private void forget(ResumableChange removal, String leader, String broker, List<Long> ids) {
        // If the query fails, the request reports why.
        Optional<Boolean> isKnown = AdminClient.attempt(leader, address -> knowsAny(address, broker, ids))
                .value();
        if (isKnown.orElse(false)) {
            removal.begin(client.clock().wallMillis());
        } else if (isKnown.isPresent() && removal.isUnfinished()) {
            return;
        }
        ChangeExecutor.require(ChangePlan.onServers(
                client,
                List.of(leader),
                address -> Step.of(() -> {
                            try {
                                client.call(address, new RemoveReplicas(broker, ids));
                            } catch (AdminException failure) {
                                if (failure.hasCode(RemoveReplicas.REFUSED)) {
                                    removal.end();
                                }
                                throw failure;
                            }
                            return "removed";
                        })
                        .verifiedBy(() -> !knowsAny(address, broker, ids))));
    }

    private boolean knowsAny(String leader, String broker, List<Long> ids) {
        return group(leader, broker).stream()
                .flatMap(group -> group.replicas().stream())
                .anyMatch(replica -> ids.isEmpty() || ids.contains(replica.id()));
    }

    /** The address of the leader. Throws if there is none. */
    public String leader(List<String> controllers) {
        List<Voter> voters = voters(controllers);
        return voters.stream()
                .filter(voter -> voter.role() == Role.LEADER)
                .map(Voter::address)
                .findFirst()
                .or(() -> namedLeader(voters))
                .orElseThrow(() -> noLeader(voters));
    }

    /** The leader need not be among the given controllers. */
    private Optional<String> namedLeader(List<Voter> voters) {
        return voters.stream()
                .filter(voter -> voter.role() == Role.FOLLOWER)
                .findFirst()
                .map(voter -> client.call(voter.address(), new GetControllerMetadata())
                        .ext()
                        .get("controllerLeaderAddress"));
    }

    private static AdminException noLeader(List<Voter> voters) {
        return new AdminException(
                AdminException.Kind.UNREACHABLE,
                "no controller is the leader; start a majority of the name servers that run one. "
                        + voters.stream()
                                .map(voter -> requireNonNullElse(voter.problem(), voter.address() + " knows no leader"))
                                .collect(Collectors.joining(". ")));
    }

    /** Waits briefly until a name server routes to the new master. Returns whether one does. */
    public boolean awaitRoute(Elected elected) {
        Predicate<Roster> isRouted = roster -> roster.addressesOf(elected.broker()).values().stream()
                .anyMatch(addresses -> elected.address().equals(addresses.get(0L)));
        return isRouted.test(Roster.await(client, ROUTE_TIMEOUT, isRouted));
    }
}
