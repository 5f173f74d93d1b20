package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated broker groups of a cluster and their controllers, including groups that only a controller still knows.
 * Single brokers are left out. A null value is unknown or does not apply.
 */
public record ReplicaGroups(List<Group> groups, List<ControllerAdmin.Voter> controllers) {
    static final String CONTROLLER_ADDR = "pharosControllerAddr";
    private static final String LOG_END = "commitLogMaxOffset";
    private static final String PROBLEM = "pharosReplicationProblem";

    /**
     * A master and its slaves.
     *
     * @param cluster empty if no replica is registered
     * @param controllers empty with fixed roles
     * @param featureLevel that the group uses
     */
    public record Group(
            String cluster,
            String name,
            List<String> controllers,
            @Nullable Long epoch,
            @Nullable List<Long> syncStateSet,
            @Nullable Long minInSyncReplicas,
            List<Replica> replicas,
            @Nullable Integer featureLevel) {
        /** A group whose feature level is unknown. */
        public Group(
                String cluster,
                String name,
                List<String> controllers,
                @Nullable Long epoch,
                @Nullable List<Long> syncStateSet,
                @Nullable Long minInSyncReplicas,
                List<Replica> replicas) {
            this(cluster, name, controllers, epoch, syncStateSet, minInSyncReplicas, replicas, null);
        }

        public boolean hasMaster() {
            return replicas.stream().anyMatch(replica -> replica.role() == Topology.Role.MASTER);
        }

        /** The replicas that run and are in the sync state set. */
        public long runningInSync() {
            return replicas.stream()
                    .filter(replica ->
                            (replica.up() || replica.deniesCaller()) && Boolean.TRUE.equals(replica.inSync()))
                    .count();
        }

        /** Why its replicas would reject a send; null if they would not. */
        public @Nullable String sendProblem() {
            if (!hasMaster()) {
                return "it has no master";
            } else if (minInSyncReplicas != null && runningInSync() < minInSyncReplicas) {
                return runningInSync() + " of its " + replicas.size()
                        + " replicas run in sync, and minInSyncReplicas is " + minInSyncReplicas;
            }
            return null;
        }

        public boolean hasRegisteredReplica() {
            return !cluster.isEmpty();
        }
    }

    /**
     * One broker process.
     *
     * @param id from the controller, or its {@code brokerId}
     * @param up whether it responded
     * @param lagBytes how far a slave's commit log is behind its master's
     * @param build of a replica that is down, the feature level that the controller has last heard
     * @param storeProblem why its disk accepts no sends. It may still be in sync, but it is not elected.
     */
    public record Replica(
            long id,
            Topology.Role role,
            String address,
            boolean up,
            @Nullable Boolean inSync,
            @Nullable Long lagBytes,
            @Nullable String problem,
            @Nullable LogSummary log,
            @Nullable Build build,
            @Nullable String storeProblem) {
        /** A replica whose build is unknown. */
        public Replica(
                long id,
                Topology.Role role,
                String address,
                boolean up,
                @Nullable Boolean inSync,
                @Nullable Long lagBytes,
                @Nullable String problem,
                @Nullable LogSummary log) {
            this(id, role, address, up, inSync, lagBytes, problem, log, null, null);
        }

        /** A replica whose log is unknown. */
        public Replica(
                long id,
                Topology.Role role,
                String address,
                boolean up,
                @Nullable Boolean inSync,
                @Nullable Long lagBytes,
                @Nullable String problem) {
            this(id, role, address, up, inSync, lagBytes, problem, null);
        }

        /** Whether it runs, but does not show its state to this caller. */
        public boolean deniesCaller() {
            return !up && AdminException.isDenial(problem);
        }
    }

    /** A registered process. Its values are empty if it did not respond. */
    private record Report(
            long brokerId,
            String address,
            Map<String, String> values,
            @Nullable String failure) {
        @Nullable
        Long number(String key) {
            return LogSummary.number(values, key);
        }

        BrokerRuntime runtime() {
            return new BrokerRuntime(new KeyValues(address, new TreeMap<>(values)));
        }
    }

    /**
     * Queries replicas and controllers.
     *
     * @param unresponsive addresses that the caller has already waited for in vain
     */
    public static ReplicaGroups read(AdminClient client, Collection<ClusterInfo> views, Set<String> unresponsive) {
        return read(client, views, unresponsive, Map.of());
    }

    /** The same, with the roster's slaves of fixed roles that are down. */
    public static ReplicaGroups read(Roster roster, Collection<ClusterInfo> views, Set<String> unresponsive) {
        return read(roster.client(), views, unresponsive, roster.groups());
    }

    private static ReplicaGroups read(
            AdminClient client,
            Collection<ClusterInfo> views,
            Set<String> unresponsive,
            Map<String, RosterEntry> roster) {
        Map<String, BrokerData> registered = new TreeMap<>();
        views.forEach(view -> view.brokers()
                .forEach((name, data) -> registered.merge(
                        name, data, (first, other) -> first.addresses().containsKey(0L) ? first : other)));
        Map<BrokerData, List<Report>> reports = client.map(
                registered.values(),
                data -> List.copyOf(client.map(data.addresses().keySet(), id -> report(client, data, id, unresponsive))
                        .values()));
        Set<String> addresses = new TreeSet<>();
        reports.values().forEach(group -> addresses.addAll(controllersOf(group)));
        ControllerAdmin admin = new ControllerAdmin(client);
        if (registered.isEmpty() && !views.isEmpty()) {
            addresses.addAll(admin.inNameServers());
        }
        List<ControllerAdmin.Voter> voters = admin.voters(addresses);
        Map<BrokerData, Group> groups = client.map(reports.keySet(), data -> {
            List<Report> members = requireNonNull(reports.get(data));
            return describe(
                    data,
                    members,
                    decided(admin, voters, controllersOf(members), data.brokerName()),
                    missingSlaves(data, members, roster.get(data.brokerName())));
        });
        return new ReplicaGroups(
                Stream.concat(
                                groups.values().stream().filter(ReplicaGroups::isReplicated),
                                unregistered(admin, voters, registered.keySet()).stream())
                        .toList(),
                voters);
    }

    /**
     * The groups, with those that only a controller knows even if no running broker names a controller. That case needs
     * the right to read the name servers' configuration.
     */
    public List<Group> groupsWithUnregistered(AdminClient client, Collection<ClusterInfo> views) {
        if (!controllers.isEmpty()) {
            return groups;
        }
        Set<String> registered = new TreeSet<>();
        views.forEach(view -> registered.addAll(view.brokers().keySet()));
        ControllerAdmin admin = new ControllerAdmin(client);
        return Stream.concat(
                        groups.stream(), unregistered(admin, admin.voters(admin.inNameServers()), registered).stream())
                .toList();
    }

    /** The groups that a controller knows, and no name server does. */
    static List<Group> unregistered(ControllerAdmin admin, List<ControllerAdmin.Voter> voters, Set<String> registered) {
        List<String> controllers =
                voters.stream().map(ControllerAdmin.Voter::address).toList();
        try {
            return voters.stream()
                    .filter(voter -> voter.role() == ControllerAdmin.Role.LEADER)
                    .flatMap(leader -> admin.allGroups(leader.address()).stream())
                    .filter(group -> !registered.contains(group.name()))
                    .map(group -> new Group(
                            "",
                            group.name(),
                            controllers,
                            group.masterEpoch(),
                            decidedSet(group),
                            null,
                            group.replicas().stream()
                                    .map(member -> unregistered(member, group.replicas()))
                                    .sorted(Comparator.comparingLong(Replica::id))
                                    .toList(),
                            featureLevel(List.of(), group)))
                    .toList();
        } catch (AdminException leadershipLost) {
            return List.of();
        }
    }

    private static Replica unregistered(GetSyncStateData.Replica member, List<GetSyncStateData.Replica> known) {
        return new Replica(
                member.id(),
                Topology.Role.SLAVE,
                member.address(),
                false,
                member.inSync(),
                null,
                member.alive() ? "not registered with the name servers" : "not running",
                null,
                lastBuild(known, member.id()),
                null);
    }

    private static boolean isReplicated(Group group) {
        return !group.controllers().isEmpty()
                || group.replicas().stream()
                        .anyMatch(replica ->
                                replica.role() == Topology.Role.SLAVE || (replica.up() && replica.problem() != null));
    }

    static BrokerClient process(AdminClient client, String cluster, String name, String address) {
        return new BrokerClient(client, new BrokerRef(cluster, name, address, List.of()));
    }

    private static Report report(AdminClient client, BrokerData data, long id, Set<String> unresponsive) {
        String address = requireNonNull(data.addresses().get(id));
        if (unresponsive.contains(address)) {
            return new Report(id, address, Map.of(), "does not respond");
        }
        BrokerClient broker = process(client, data.cluster(), data.brokerName(), address);
        try {
            BrokerRuntime runtime = broker.runtime();
            Map<String, String> values = new HashMap<>(runtime.stats().values());
            // Apache RocketMQ names its controllers only in its configuration.
            KeyValues config = runtime.supportsDrain() ? null : broker.config();
            if (config != null && config.isTrue("enableControllerMode")) {
                values.put(CONTROLLER_ADDR, config.values().getOrDefault("controllerAddr", ""));
            }
            return new Report(id, address, values, null);
        } catch (AdminException failure) {
            return new Report(id, address, Map.of(), failure.getMessage());
        }
    }

    private static List<String> controllersOf(List<Report> reports) {
        return ControllerAdmin.addresses(reports.stream()
                .map(report -> report.values.getOrDefault(CONTROLLER_ADDR, ""))
                .collect(Collectors.joining(";")));
    }

    /** Null without a leader that responds; the replicas' own reports are used then. */
    private static GetSyncStateData.@Nullable Group decided(
            ControllerAdmin admin, List<ControllerAdmin.Voter> voters, List<String> controllers, String name) {
        try {
            return voters.stream()
                    .filter(voter ->
                            voter.role() == ControllerAdmin.Role.LEADER && controllers.contains(voter.address()))
                    .findFirst()
                    .flatMap(leader -> admin.group(leader.address(), name))
                    .orElse(null);
        } catch (AdminException leadershipLost) {
            return null;
        }
    }

    /** In controller mode, a replica's broker id changes with its role, and the controller lists the replicas. */
    private static List<Replica> missingSlaves(BrokerData data, List<Report> reports, @Nullable RosterEntry recorded) {
        if (recorded == null
                || !controllersOf(reports).isEmpty()
                || reports.stream().allMatch(report -> report.failure != null)) {
            return List.of();
        }
        return recorded.replicas().tailMap(1L).entrySet().stream()
                .filter(slave -> slave.getKey() != ApacheFence.RETIRED_ID
                        && !data.addresses().containsKey(slave.getKey())
                        && !data.addresses().containsValue(slave.getValue()))
                .map(slave -> new Replica(
                        slave.getKey(), Topology.Role.SLAVE, slave.getValue(), false, null, null, "not running"))
                .toList();
    }

    private static Group describe(
            BrokerData data, List<Report> reports, GetSyncStateData.@Nullable Group decided, List<Replica> missing) {
        Report newest = reports.stream()
                .max(Comparator.comparing(
                                (Report report) -> requireNonNullElse(report.number("pharosMasterEpoch"), -1L))
                        .thenComparing(report -> report.brokerId == 0))
                .orElseGet(() -> new Report(0, "", Map.of(), null));
        List<Long> set = decided == null ? reportedSet(newest) : decidedSet(decided);
        List<GetSyncStateData.Replica> known = decided == null ? List.of() : decided.replicas();
        Long masterEnd = reports.stream()
                .filter(report -> report.brokerId == 0)
                .findFirst()
                .map(master -> master.number(LOG_END))
                .orElse(null);
        List<Replica> replicas = new ArrayList<>(missing);
        for (Report report : reports) {
            long id = idOf(report, known);
            boolean master = decided == null
                    ? report.brokerId == 0
                    : id == decided.masterId() && id > 0 && (report.failure == null || isAlive(known, id));
            Long end = report.number(LOG_END);
            replicas.add(new Replica(
                    id,
                    master ? Topology.Role.MASTER : Topology.Role.SLAVE,
                    report.address,
                    report.failure == null,
                    set == null ? null : Boolean.valueOf(set.contains(id)),
                    // The offsets are read at slightly different times, so a slave can appear to be ahead.
                    master || end == null || masterEnd == null ? null : Long.valueOf(Math.max(0, masterEnd - end)),
                    report.failure == null ? report.values.get(PROBLEM) : report.failure,
                    LogSummary.of(report.values),
                    report.failure == null ? report.runtime().build() : lastBuild(known, id),
                    report.runtime().storeProblem()));
        }
        for (GetSyncStateData.Replica member : known) {
            if (replicas.stream().noneMatch(replica -> replica.id == member.id())) {
                replicas.add(unregistered(member, known));
            }
        }
        replicas.sort(Comparator.comparingLong(Replica::id));
        return new Group(
                data.cluster(),
                data.brokerName(),
                controllersOf(reports),
                decided == null ? newest.number("pharosMasterEpoch") : Long.valueOf(decided.masterEpoch()),
                set,
                newest.number("pharosMinInSyncReplicas"),
                replicas,
                featureLevel(reports, decided));
    }

    private static @Nullable Build lastBuild(List<GetSyncStateData.Replica> known, long id) {
        return known.stream()
                .filter(member -> member.id() == id && member.featureLevel() > 0)
                .map(member -> new Build(Build.UNREPORTED.version(), member.featureLevel()))
                .findFirst()
                .orElse(null);
    }

    /** A replica that lags, or is refused, reports a lower level than the group uses. */
    private static @Nullable Integer featureLevel(List<Report> reports, GetSyncStateData.@Nullable Group decided) {
        int level = decided == null ? 0 : decided.featureLevel();
        for (Report report : reports) {
            level = Math.max(level, requireNonNullElse(report.runtime().featureLevel(), 0));
        }
        return level == 0 ? null : level;
    }

    private static boolean isAlive(List<GetSyncStateData.Replica> known, long id) {
        return known.stream().anyMatch(member -> member.id() == id && member.alive());
    }

    /** A master registers as 0, whatever its id at the controller. */
    private static long idOf(Report report, List<GetSyncStateData.Replica> known) {
        Long own = report.number("pharosReplicaId");
        return own != null
                ? own
                : known.stream()
                        .filter(member -> member.address().equals(report.address))
                        .mapToLong(GetSyncStateData.Replica::id)
                        .max()
                        .orElse(report.brokerId);
    }

    private static @Nullable List<Long> reportedSet(Report report) {
        String ids = report.values.get("pharosSyncStateSet");
        return ids == null
                ? null
                : Stream.of(ids.split(",", -1))
                        .filter(id -> id.matches("\\d{1,18}"))
                        .map(Long::valueOf)
                        .toList();
    }

    private static List<Long> decidedSet(GetSyncStateData.Group decided) {
        return decided.replicas().stream()
                .filter(GetSyncStateData.Replica::inSync)
                .map(GetSyncStateData.Replica::id)
                .sorted()
                .toList();
    }
}
