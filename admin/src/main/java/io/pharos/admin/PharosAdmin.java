package io.pharos.admin;

import io.pharos.admin.internal.cluster.Availability;
import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.declaration.AdminAccess;
import io.pharos.admin.internal.rpc.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Manages the topics and consumer groups of a cluster of Pharos or Apache RocketMQ brokers. It does what {@code pharos topic}
 * and {@code pharos group} do, and needs the same rights. Thread-safe: create one, share it, and close it.
 *
 * <pre>{@code
 * try (PharosAdmin admin = PharosAdmin.connect("127.0.0.1:9876")) {
 *     admin.topics().create("orders", 8);
 *     admin.groups().create("billing", 16, Map.of());
 *     OptionalLong lag = admin.groups().describe("billing").lag();
 * }
 * }</pre>
 */
public final class PharosAdmin implements AutoCloseable {
    private final AdminSession session;
    private final Topics topics;
    private final Groups groups;
    private final Timers timers;

    PharosAdmin(AdminSession session) {
        this.session = session;
        topics = new Topics(session);
        groups = new Groups(session);
        timers = new Timers(session);
    }

    /** As {@link #builder}, with the default settings. */
    public static PharosAdmin connect(String nameServers) {
        return builder(nameServers).connect();
    }

    /**
     * Begins the settings of an admin.
     *
     * @param nameServers {@code host:port} of every name server, separated by semicolons or commas
     * @throws AdminFailure if an address is malformed
     */
    public static AdminBuilder builder(String nameServers) {
        return new AdminBuilder(nameServers);
    }

    /** The operations on topics. */
    public Topics topics() {
        return topics;
    }

    /** The operations on consumer groups and their offsets. */
    public Groups groups() {
        return groups;
    }

    /** The operations on pending timed messages. */
    public Timers timers() {
        return timers;
    }

    /** The connection, for the starter's declarations. Not part of the public API. */
    public AdminAccess access() {
        return session;
    }

    /**
     * The broker groups of all clusters by name, including those that are down, as {@code pharos cluster} judges them.
     *
     * @throws AdminFailure if no name server responds, or a broker denies this caller
     */
    public List<BrokerHealth> brokers() {
        AdminSession whole = new AdminSession(session.client().withWholeView(), session.scope());
        ClusterSnapshot cluster = AdminSession.translate(
                () -> ClusterSnapshot.read(whole.members().requireResponse(), true));
        session.requireBrokers(
                cluster.failures().stream().filter(Outcome::isDenial).toList());
        return cluster.members().stream()
                .map(group ->
                        new BrokerHealth(group.name(), problem(group, group.sends()), problem(group, group.reads())))
                .toList();
    }

    private static Optional<String> problem(BrokerGroup group, Availability verdict) {
        return verdict.status() == Availability.Status.OK
                ? Optional.empty()
                : Optional.of(group.name() + " " + verdict.reason());
    }

    /** Closes the connections and stops the threads. Later operations throw {@link IllegalStateException}. */
    @Override
    public void close() {
        session.client().close();
    }
}
