package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The name servers and broker groups of a cluster, with each replica. A null value is unknown. */
public record Topology(List<ClusterAdmin.NameServerStatus> nameServers, List<BrokerGroup> brokers) {
    private static final String LOG_END = "commitLogMaxOffset";

    /**
     * A master and its slaves.
     *
     * @param writesStopped by the broker's permission or by any name server
     * @param fences on this broker, or on one of its topics
     * @param replicas including those that are down
     * @param sendProblem why sends fail, apart from a stop-write; null if they do not
     */
    public record BrokerGroup(
            String cluster,
            String name,
            @Nullable Boolean writesStopped,
            List<FenceAdmin.Fence> fences,
            List<Replica> replicas,
            @Nullable String sendProblem) {}

    /** Broker id 0 is the master. */
    public enum Role {
        MASTER,
        SLAVE
    }

    /**
     * One broker process.
     *
     * @param lagBytes how far a slave's commit log is behind its master's; null for a master
     * @param stats null if it did not respond
     */
    public record Replica(
            long id,
            Role role,
            String address,
            @Nullable Long lagBytes,
            @Nullable Stats stats) {}

    /** What a broker process reports about itself. */
    public record Stats(
            String version,
            long uptimeSeconds,
            @Nullable Long inPerSecond,
            @Nullable Long outPerSecond,
            @Nullable Integer diskPercent,
            @Nullable Long commitLogOffset,
            boolean writable,
            @Nullable String storeProblem) {}

    private record Member(BrokerData group, long id, String address) {
        @Override
        public String toString() {
            return id == 0 ? group.brokerName() : group.brokerName() + "/" + id;
        }
    }

    /** Queries every server. If no name server responds, there are no brokers. */
    public static Partial<Topology> read(AdminClient client) {
        Discovery discovery = new Discovery(client);
        Partial<Map<String, ClusterInfo>> views = discovery.views();
        Map<String, BrokerData> groups = new TreeMap<>();
        for (ClusterInfo view : views.value().values()) {
            view.brokers().forEach((name, data) -> groups.merge(name, data, Topology::preferred));
        }
        Partial<Map<Member, Stats>> stats = client.gather(
                groups.values().stream()
                        .flatMap(group -> members(group).stream())
                        .toList(),
                member -> stats(client, member));
        Partial<List<FenceAdmin.Fence>> fences =
                new FenceAdmin(client).list(views.value().keySet());
        Roster roster = Roster.read(client, views.value());
        Map<String, ReplicaGroups.Group> replicated = replicated(roster, views.value(), groups.values(), stats.value());
        Map<BrokerData, BrokerGroup> brokers = client.map(groups.values(), group -> {
            boolean stoppedInRoutes = !discovery
                    .nameServersStopping(new BrokerClient(client, BrokerRef.of(group)))
                    .isEmpty();
            return describe(group, stats.value(), fences.value(), stoppedInRoutes, replicated.get(group.brokerName()));
        });
        List<ClusterAdmin.NameServerStatus> nameServers = new ArrayList<>();
        for (String address : client.nameServers()) {
            ClusterInfo view = views.value().get(address);
            nameServers.add(new ClusterAdmin.NameServerStatus(
                    address, view == null ? null : view.brokers().size()));
        }
        List<BrokerGroup> all = Stream.concat(
                        brokers.values().stream(),
                        roster.missing(Scope.ALL).stream().map(Topology::down))
                .sorted(Comparator.comparing(BrokerGroup::name))
                .toList();
        return new Partial<>(new Topology(nameServers, all), views.failures())
                .plus(stats.failures())
                .plus(fences.failures());
    }

    private static Map<String, ReplicaGroups.Group> replicated(
            Roster roster, Map<String, ClusterInfo> views, Collection<BrokerData> groups, Map<Member, Stats> stats) {
        Set<String> unresponsive = groups.stream()
                .flatMap(group -> members(group).stream())
                .filter(member -> !stats.containsKey(member))
                .map(Member::address)
                .collect(Collectors.toSet());
        return ReplicaGroups.read(roster, views.values(), unresponsive).groups().stream()
                .collect(Collectors.toMap(ReplicaGroups.Group::name, group -> group, (first, other) -> first));
    }

    private static BrokerGroup down(RosterEntry group) {
        List<Replica> replicas = group.replicas().entrySet().stream()
                .map(replica -> new Replica(
                        replica.getKey(),
                        replica.getKey() == 0 ? Role.MASTER : Role.SLAVE,
                        replica.getValue(),
                        null,
                        null))
                .toList();
        return new BrokerGroup(group.cluster(), group.name(), null, List.of(), replicas, "no replica is registered");
    }

    private static BrokerData preferred(BrokerData first, BrokerData other) {
        return first.addresses().containsKey(0L) ? first : other;
    }

    private static List<Member> members(BrokerData group) {
        return group.addresses().entrySet().stream()
                .map(entry -> new Member(group, entry.getKey(), entry.getValue()))
                .toList();
    }

    private static BrokerGroup describe(
            BrokerData group,
            Map<Member, Stats> stats,
            List<FenceAdmin.Fence> allFences,
            boolean stoppedInRoutes,
            ReplicaGroups.@Nullable Group replicated) {
        String masterAddress = group.addresses().get(0L);
        Stats master = masterAddress == null ? null : stats.get(new Member(group, 0, masterAddress));
        List<Replica> replicas = members(group).stream()
                .map(member -> new Replica(
                        member.id(),
                        member.id() == 0 ? Role.MASTER : Role.SLAVE,
                        member.address(),
                        member.id() == 0 ? null : lag(master, stats.get(member)),
                        stats.get(member)))
                .toList();
        List<FenceAdmin.Fence> fences = allFences.stream()
                .filter(fence -> group.brokerName().equals(fence.broker()))
                .toList();
        Boolean stopped = master == null ? null : Boolean.valueOf(!master.writable());
        if (stoppedInRoutes || fences.stream().anyMatch(fence -> fence.topic() == null)) {
            stopped = true;
        }
        Stream<Replica> missing = Stream.ofNullable(replicated)
                .flatMap(known -> known.replicas().stream())
                .filter(replica -> !group.addresses().containsValue(replica.address()))
                .map(replica -> new Replica(replica.id(), Role.SLAVE, replica.address(), null, null));
        return new BrokerGroup(
                group.cluster(),
                group.brokerName(),
                stopped,
                fences,
                Stream.concat(replicas.stream(), missing).toList(),
                masterAddress == null ? "it has no master" : sendProblem(master, replicated));
    }

    private static @Nullable String sendProblem(@Nullable Stats master, ReplicaGroups.@Nullable Group replicated) {
        if (master == null) {
            return "its master does not respond";
        }
        return master.storeProblem() != null || replicated == null ? master.storeProblem() : replicated.sendProblem();
    }

    /** The two offsets are read at slightly different times, so the slave can appear to be ahead. */
    private static @Nullable Long lag(@Nullable Stats master, @Nullable Stats slave) {
        Long masterEnd = master == null ? null : master.commitLogOffset();
        Long slaveEnd = slave == null ? null : slave.commitLogOffset();
        return masterEnd == null || slaveEnd == null ? null : Long.valueOf(Math.max(0, masterEnd - slaveEnd));
    }

    private static Stats stats(AdminClient client, Member member) {
        BrokerClient process = new BrokerClient(
                client, new BrokerRef(member.group().cluster(), member.toString(), member.address(), List.of()));
        BrokerRuntime runtime = process.runtime();
        return new Stats(
                runtime.supportsDrain() ? "Pharos" : runtime.stats().get("brokerVersionDesc", text -> text),
                runtime.uptime().toSeconds(),
                runtime.rate("putTps"),
                runtime.rate("getTransferredTps", "getTransferedTps"),
                runtime.diskPercent(),
                runtime.stats().has(LOG_END) ? Long.valueOf(runtime.stats().number(LOG_END)) : null,
                member.id() == 0 && Permissions.canWrite(process.permission()),
                runtime.storeProblem());
    }
}
