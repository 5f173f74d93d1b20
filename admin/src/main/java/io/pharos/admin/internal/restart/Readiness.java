package io.pharos.admin.internal.restart;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.mirror.MirrorSummary;
import io.pharos.admin.internal.rpc.AdminClient;
import java.util.List;
import java.util.Optional;

/** Checks whether a server has fully taken up its work. */
record Readiness(AdminClient client, ClusterView cluster) {
    /** Empty if the server is ready. */
    Optional<Refusal> check(Server server) {
        return problem(server).map(problem -> new Refusal(server.address() + " " + problem, false));
    }

    private Optional<String> problem(Server server) {
        if (server.role() == Server.Role.NAMESERVER) {
            return nameServer(server.address());
        }
        Optional<MirrorSummary.Replica> standby = cluster.standby(server);
        if (standby.isPresent()) {
            return standby.map(MirrorSummary.Replica::problem).map(problem -> "does not follow the master: " + problem);
        }
        BrokerGroup group = cluster.group(server.group()).orElse(null);
        Optional<String> unhealthy = Optional.ofNullable(group)
                .flatMap(known -> known.replica(server.address()))
                .filter(replica -> !replica.isHealthy())
                .map(replica -> "is not in sync: " + requireNonNullElse(replica.problem(), "it is catching up"));
        return unhealthy.or(() -> cluster.views().keySet().stream()
                .filter(nameServer -> !cluster.brokersAt(nameServer).contains(server.address()))
                .findFirst()
                .map(nameServer -> "is not registered with name server " + nameServer));
    }

    private Optional<String> nameServer(String address) {
        if (!cluster.views().containsKey(address)) {
            return Optional.of("does not respond");
        }
        return ClusterView.controllerOf(client, address)
                .map(controller ->
                        new ControllerAdmin(client).voters(List.of(controller)).get(0))
                .filter(voter -> !voter.isHealthy())
                .map(voter -> "has a controller that is not ready: "
                        + requireNonNullElse(voter.problem(), "it knows no leader"));
    }
}
