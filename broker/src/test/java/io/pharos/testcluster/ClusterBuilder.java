package io.pharos.testcluster;

import io.pharos.base.Clock;
import io.pharos.testcluster.BrokerGroup.Roles;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Describes a {@link TestCluster}. By default it has one name server and no broker. Settings are {@code key=value}. */
public final class ClusterBuilder {
    /** What all servers share. The clock is null if each broker uses its host's. */
    record Layout(
            List<String> regions,
            int nameServersPerRegion,
            boolean controllers,
            boolean peers,
            List<String> nameServerSettings,
            List<String> brokerSettings,
            Clock brokerClock) {}

    private final Backend backend;
    private final List<String> nameServerSettings = new ArrayList<>();
    private final List<String> brokerSettings = new ArrayList<>();
    private final List<Consumer<TestCluster>> groups = new ArrayList<>();
    private List<String> regions = List.of("");
    private int nameServers = 1;
    private boolean controllers;
    private boolean peers;
    private Clock brokerClock;

    ClusterBuilder(Backend backend) {
        this.backend = backend;
        nameServerSettings.addAll(backend.nameServerSettings());
        brokerSettings.addAll(backend.brokerSettings());
    }

    /** The number of name servers in each region; 0 for brokers that register nowhere. */
    public ClusterBuilder nameServers(int count) {
        nameServers = count;
        return this;
    }

    /** Gives each name server a controller. Those of a region form a quorum. */
    public ClusterBuilder controllers() {
        controllers = true;
        return this;
    }

    /** Makes each name server a peer of all others. */
    public ClusterBuilder peers() {
        peers = true;
        return this;
    }

    /** Gives each region its own name servers with controllers, and its own replicas of each elected group. */
    public ClusterBuilder regions(String active, String standby) {
        regions = List.of(active, standby);
        return controllers();
    }

    /** Turns on authentication and authorization, with the {@link Users}. */
    public ClusterBuilder secured() {
        brokerSettings.addAll(Users.ACCESS_CONTROL);
        return brokerSettings(Users.SERVER_CREDENTIAL).nameServerSettings(Users.SERVER_CREDENTIAL);
    }

    public ClusterBuilder nameServerSettings(String... settings) {
        nameServerSettings.addAll(List.of(settings));
        return this;
    }

    /** For all brokers, also those that are added later. */
    public ClusterBuilder brokerSettings(String... settings) {
        brokerSettings.addAll(List.of(settings));
        return this;
    }

    /** One clock for all brokers, such as a {@link SkippingClock}. */
    public ClusterBuilder brokerClock(Clock clock) {
        brokerClock = clock;
        return this;
    }

    /** Adds a group of a single master. */
    public ClusterBuilder master(String name, String... settings) {
        return masterWithSlaves(name, 0, settings);
    }

    /** Adds a group with fixed roles. A {@code brokerRole} among the settings is the master's. */
    public ClusterBuilder masterWithSlaves(String name, int slaves, String... settings) {
        groups.add(cluster -> cluster.addGroup(name, Roles.FIXED, 1 + slaves, settings));
        return this;
    }

    /** Adds a group with so many replicas in each region, and the controllers that elect its master. */
    public ClusterBuilder elected(String name, int replicas, String... settings) {
        groups.add(cluster -> cluster.addGroup(name, Roles.ELECTED, replicas, settings));
        return controllers();
    }

    /** Returns the cluster with no server running. */
    public TestCluster build() {
        TestCluster cluster = new TestCluster(
                backend,
                new Layout(
                        regions,
                        nameServers,
                        controllers,
                        peers,
                        List.copyOf(nameServerSettings),
                        List.copyOf(brokerSettings),
                        brokerClock));
        groups.forEach(group -> group.accept(cluster));
        return cluster;
    }

    /** Starts all servers, and returns when each group is healthy and its master is registered. */
    public TestCluster start() {
        TestCluster cluster = build();
        try {
            cluster.startNameServers();
            cluster.startGroups();
            return cluster;
        } catch (RuntimeException | Error failure) {
            cluster.close();
            throw failure;
        }
    }
}
