package io.pharos.simulation.client;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.simulation.cluster.Site;
import io.pharos.simulation.history.Command;
import io.pharos.simulation.history.History;
import io.pharos.simulation.internal.runtime.SimulatedProcess;
import io.pharos.simulation.scenario.Names;
import io.pharos.testcluster.BrokerNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Applications whose users lose their rights, and that keep sending to each master that a route has shown them. */
final class RevokedUsers {
    private static final double PAUSE_SECONDS = 0.5;

    /** A request waits this long in the socket of a frozen broker. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Client client;
    private final Set<SimulatedProcess> listed = new HashSet<>();

    private RevokedUsers(Client client) {
        this.client = client;
    }

    static void start(Client client) {
        RevokedUsers users = new RevokedUsers(client);
        List<String> nameServers = client.site.cluster.nameServerAddresses();
        RawClient routes = client.keep(new RawClient(nameServers, Names.APPLICATION_USER, Duration.ofSeconds(1)));
        client.repeat(PAUSE_SECONDS, () -> users.readRoute(routes));
        for (String user : Stream.concat(Names.REVOCABLE_USERS.stream(), Stream.of(Names.FORMER_OWNER))
                .toList()) {
            RawClient raw = client.keep(new RawClient(nameServers, user, PATIENCE));
            for (BrokerNode broker : client.site.cluster.brokers()) {
                client.repeat(PAUSE_SECONDS, () -> users.trySend(raw, user, broker));
            }
        }
    }

    private void readRoute(RawClient routes) {
        routes.route(Names.PROBE).ifPresent(route -> {
            for (BrokerNode broker : client.site.cluster.brokers()) {
                if (route.brokers().stream()
                        .anyMatch(
                                data -> broker.address().equals(data.addresses().get(0L)))) {
                    listed.add(Site.host(broker).process());
                }
            }
        });
    }

    private void trySend(RawClient raw, String user, BrokerNode broker) {
        if (!listed.contains(Site.host(broker).process())) {
            return;
        }
        Optional<Command> revocation = client.history.commands.stream()
                .filter(command -> command.hasSucceeded() && revokes(command.line, user))
                .findFirst();
        if (revocation.isPresent()
                && isAccepted(raw, broker, user.equals(Names.FORMER_OWNER) ? Names.SCRATCH : Names.PROBE)) {
            client.history.admissions.add(
                    new History.Admission(revocation.get(), broker.name(), broker.brokerName(), client.history.now()));
        }
    }

    private static boolean revokes(String line, String user) {
        if (user.equals(Names.FORMER_OWNER)) {
            return line.startsWith("topic delete " + Names.SCRATCH);
        }
        return line.startsWith("user delete " + user)
                || line.startsWith("user update " + user + " --disable")
                || line.equals("acl revoke " + user + " Topic:" + Names.PROBE);
    }

    private static boolean isAccepted(RawClient raw, BrokerNode broker, String topic) {
        try {
            raw.send(broker.address(), "producers", topic, 0, "", "probe");
            return true;
        } catch (AdminException refused) {
            return false;
        }
    }
}
