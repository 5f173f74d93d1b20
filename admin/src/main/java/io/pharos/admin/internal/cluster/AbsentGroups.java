package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.extension.ExplainRoute;
import io.pharos.protocol.extension.RouteExplanation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the broker groups that a change misses because they have no route. Only Pharos's name servers remember them. */
public final class AbsentGroups {
    /** A group that has been absent for longer counts as retired. */
    private static final Duration RECENT = Duration.ofHours(1);

    private AbsentGroups() {}

    /** A failed outcome for each group of the scope that has left recently, and that is not among the present ones. */
    public static List<Outcome> of(AdminClient client, Scope scope, Partial<? extends Map<BrokerClient, ?>> present) {
        if (!scope.brokers().isEmpty()) {
            return List.of();
        }
        Set<String> clusters = new HashSet<>();
        Set<String> names = new HashSet<>();
        present.value().keySet().forEach(broker -> {
            clusters.add(broker.ref().cluster());
            names.add(broker.name());
        });
        present.failures().forEach(failure -> names.add(failure.target()));
        List<String> nameServers = client.nameServers().stream()
                .filter(address -> !names.contains(address))
                .toList();
        return departures(client, nameServers, RECENT).stream()
                .filter(left -> clusters.contains(left.cluster()) && !names.contains(left.brokerName()))
                .map(RouteExplanation.Left::brokerName)
                .distinct()
                .sorted()
                .map(name -> new Outcome(
                        name,
                        false,
                        "not changed, because it is down; run the command again when it is back, or select the other"
                                + " groups with --broker if it is retired"))
                .toList();
    }

    /** The groups whose last replica has left one of these name servers within a time. They may be back elsewhere. */
    static List<RouteExplanation.Left> departures(AdminClient client, Collection<String> nameServers, Duration within) {
        ExplainRoute request = new ExplainRoute(ResourceNames.SELF_TEST_TOPIC, null, null);
        return client
                .gather(nameServers, address -> client.read(address, request, RouteExplanation::decode))
                .value()
                .values()
                .stream()
                .flatMap(explanation -> explanation.left().stream())
                .filter(left -> left.agoMillis() < within.toMillis())
                .toList();
    }
}
