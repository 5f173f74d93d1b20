package io.pharos.admin.internal.restart;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ControllerAdmin.Voter;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks whether the other servers can do without one. Changes nothing. */
record StopRules(AdminClient client, ClusterView cluster) {
    private static final String GRACE_KEY = "permissionGraceSeconds";
    private static final String MAX_LAG_KEY = "mirrorMaxLagSeconds";
    private static final String IN_SYNC_KEY = "inSyncReplicas";
    private static final Duration ROUTE_REFRESH = Duration.ofSeconds(35);

    Optional<Refusal> check(Server server) {
        if (server.role() == Server.Role.NAMESERVER) {
            return nameServer(server.address());
        }
        if (cluster.standby(server).isPresent()) {
            return standby(server);
        }
        BrokerGroup group = cluster.group(server.group()).orElse(null);
        if (group == null || needsWritesStopped(server)) {
            return writes(server);
        }
        return replica(group, server.address());
    }

    /** Whether the server's group cannot accept sends without it. */
    boolean needsWritesStopped(Server server) {
        Optional<BrokerGroup> fixed = cluster.group(server.group())
                .filter(group -> group.controllers().isEmpty());
        return switch (server.role()) {
            case BROKER -> true;
            case MASTER -> fixed.isPresent();
            case SLAVE ->
                fixed.filter(group -> group.hasMaster() && group.replicas().size() <= neededBy(group))
                        .isPresent();
            case NAMESERVER -> false;
        };
    }

    /** How many replicas must stay in sync. Under a controller, an acknowledged message must always have a second copy. */
    private long neededBy(BrokerGroup group) {
        if (!group.controllers().isEmpty()) {
            return Math.max(2, requireNonNullElse(group.minInSyncReplicas(), 0L));
        }
        KeyValues master =
                BrokerClient.at(client, group.master().orElseThrow().address()).config();
        // Apache RocketMQ 4.9 lacks the key, and waits for one slave.
        long copies = master.has(IN_SYNC_KEY) ? master.number(IN_SYNC_KEY) : 2;
        return "SYNC_MASTER".equals(master.values().get("brokerRole")) ? copies : 1;
    }

    /** The last standby that follows is the group's only copy in its region, and a lag limit stops sends without it. */
    private Optional<Refusal> standby(Server server) {
        List<MirrorSummary.Replica> following = cluster.standbys(server.group()).stream()
                .filter(standby -> standby.problem() == null)
                .toList();
        boolean isLast = following.size() == 1 && following.get(0).address().equals(server.address());
        if (!isLast) {
            return Optional.empty();
        }
        if (cluster.standbys(server.group()).size() > 1) {
            return Refusal.forNow("it is the only standby of " + server.group() + " that follows the master");
        }
        return cluster.group(server.group())
                .flatMap(BrokerGroup::master)
                .map(master ->
                        BrokerClient.at(client, master.address()).config().number(MAX_LAG_KEY))
                .filter(seconds -> seconds > 0)
                .flatMap(seconds -> Refusal.always("it is the only standby of " + server.group()
                        + ", so sends would fail after " + MAX_LAG_KEY + "=" + seconds
                        + "; add a standby, or lift the limit with 'pharos config set " + MAX_LAG_KEY + "=0'"));
    }

    private Optional<Refusal> nameServer(String address) {
        List<String> others = cluster.views().keySet().stream()
                .filter(other -> !other.equals(address))
                .toList();
        if (cluster.nameServers().size() == 1) {
            return Refusal.always("it is the only name server, so clients could not look up routes; add another one");
        }
        if (others.isEmpty()) {
            return Refusal.forNow("no other name server responds");
        }
        for (String other : others) {
            Set<String> missing = new TreeSet<>(cluster.brokersAt(address));
            missing.removeAll(cluster.brokersAt(other));
            if (!missing.isEmpty()) {
                return Refusal.forNow("name server " + other + " does not list the brokers " + missing + " yet");
            }
        }
        // Apache RocketMQ's client may skip a refresh of its route while a name server is down, and miss a step of the
        // move.
        Optional<String> moving =
                cluster.brokersAt(address).isEmpty() ? Optional.empty() : new KeyMoves(client).topicAwaitingRoutes();
        if (moving.isPresent()) {
            return Refusal.forNow("producers may still have the old route of topic " + moving.get());
        }
        Optional<String> controller =
                cluster.views().containsKey(address) ? ClusterView.controllerOf(client, address) : Optional.empty();
        return controller.flatMap(this::controller);
    }

    private Optional<Refusal> controller(String address) {
        ControllerAdmin admin = new ControllerAdmin(client);
        List<String> members = List.copyOf(admin.members(address).values());
        if (!members.contains(address)) {
            return Optional.empty();
        }
        List<Voter> others = admin.voters(
                members.stream().filter(other -> !other.equals(address)).toList());
        int quorum = members.size() / 2 + 1;
        if (others.size() < quorum) {
            return Refusal.always("the controllers would lose their quorum, because there are only " + members.size()
                    + "; run three");
        }
        List<String> faulty = others.stream()
                .filter(voter -> !voter.isHealthy())
                .map(Voter::address)
                .toList();
        return others.size() - faulty.size() < quorum
                ? Refusal.forNow(
                        "the controllers would lose their quorum, because " + faulty + " are down or not ready")
                : Optional.empty();
    }

    private Optional<Refusal> replica(BrokerGroup group, String address) {
        if (!group.controllers().isEmpty()
                && cluster.controllers().stream()
                        .noneMatch(voter -> voter.role() == ControllerAdmin.Role.LEADER
                                && group.controllers().contains(voter.address()))) {
            return Refusal.forNow("the controllers have no leader, so " + group.name() + " could not go on without it");
        }
        if (!group.hasMaster()) {
            return Refusal.forNow(group.name() + " has no master");
        }
        long needed = neededBy(group);
        List<Replica> others = group.replicas().stream()
                .filter(replica -> !replica.address().equals(address))
                .toList();
        List<Replica> faulty =
                others.stream().filter(replica -> !replica.isHealthy()).toList();
        int remaining = others.size() - faulty.size();
        if (remaining >= needed) {
            return successor(group, address);
        }
        String reason = group.name() + " needs " + needed + " replicas in sync, and would have " + remaining;
        return faulty.isEmpty()
                ? Refusal.always(reason + "; add a replica")
                : Refusal.forNow(reason + ": "
                        + faulty.stream()
                                .map(replica -> replica.address() + " ("
                                        + requireNonNullElse(replica.problem(), "not in sync") + ")")
                                .collect(Collectors.joining(", ")));
    }

    /** A slave with a full disk stays in sync, but is not elected. A master that rejects sends itself needs no successor. */
    private static Optional<Refusal> successor(BrokerGroup group, String address) {
        Replica master = group.master().orElseThrow();
        if (!master.address().equals(address)
                || master.storeProblem() != null
                || group.replicas().stream().anyMatch(Replica::canTakeOver)) {
            return Optional.empty();
        }
        return Refusal.forNow("no slave of " + group.name() + " can become the master: "
                + group.replicas().stream()
                        .filter(replica -> replica.storeProblem() != null)
                        .map(replica -> replica.address() + " (" + replica.storeProblem() + ")")
                        .collect(Collectors.joining(", ")));
    }

    /** Producers are gone when the broker rejects them, or when its routes have been read-only for one route refresh. */
    private Optional<Refusal> writes(Server server) {
        String master = server.role() != Server.Role.SLAVE
                ? server.address()
                : cluster.group(server.group())
                        .flatMap(BrokerGroup::master)
                        .map(Replica::address)
                        .orElse(server.address());
        BrokerClient broker = BrokerClient.at(client, master);
        if (broker.runtime().rejectsProducers()) {
            return Optional.empty();
        }
        List<FenceAdmin.Fence> fences = new FenceAdmin(client)
                .list(cluster.views().keySet()).value().stream()
                        .filter(fence -> fence.isOn(server.group(), null))
                        .toList();
        if (fences.size() < cluster.views().size()) {
            String cause = master.equals(server.address())
                    ? "no replica can take over its sends"
                    : "its master needs it for every send";
            return Refusal.always(cause + "; stop them first with 'pharos fence set " + server.group()
                    + "' or 'pharos drain " + server.group() + "'");
        }
        KeyValues config = broker.config();
        Duration refresh = config.has(GRACE_KEY) ? Duration.ofSeconds(config.number(GRACE_KEY)) : ROUTE_REFRESH;
        Instant last = fences.stream()
                .map(FenceAdmin.Fence::since)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return last.plus(refresh).toEpochMilli() > client.clock().wallMillis()
                ? Refusal.forNow("producers get " + refresh.toSeconds() + " s to see the fence on " + server.group())
                : Optional.empty();
    }
}
