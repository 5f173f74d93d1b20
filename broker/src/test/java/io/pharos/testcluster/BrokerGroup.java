package io.pharos.testcluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The replicas of one broker name. Replica N has the host {@code NAME-N}, or {@code NAME-REGION-N} in a region. */
public final class BrokerGroup {
    /** How the replicas get their roles. */
    public enum Roles {
        /** The first replica is the master, and the others are its slaves. */
        FIXED,
        /** The controllers elect a master. In a cluster with regions, the first region starts as the active one. */
        ELECTED
    }

    private final TestCluster cluster;
    private final String name;
    private final Roles roles;
    private final List<String> settings;
    private final List<BrokerNode> replicas = new CopyOnWriteArrayList<>();

    BrokerGroup(TestCluster cluster, String name, Roles roles, List<String> settings) {
        this.cluster = cluster;
        this.name = name;
        this.roles = roles;
        this.settings = settings;
    }

    public String name() {
        return name;
    }

    public Roles roles() {
        return roles;
    }

    /** All replicas, running or not, in the order of their addition. */
    public List<BrokerNode> replicas() {
        return List.copyOf(replicas);
    }

    /** The region is empty in a cluster without regions. */
    public List<BrokerNode> replicas(String region) {
        return replicas.stream().filter(node -> node.region().equals(region)).toList();
    }

    /** Replicas count from 1. */
    public BrokerNode replica(int number) {
        return replicas.get(number - 1);
    }

    /** Adds a replica that does not run yet to the first region. */
    public BrokerNode addReplica() {
        return addReplica(cluster.regions().get(0));
    }

    public BrokerNode addReplica(String region) {
        int number = replicas(region).size() + 1;
        String host = name + (region.isEmpty() ? "" : "-" + region) + "-" + number;
        BrokerNode node = cluster.addBroker(host, region, List.of("brokerName=" + name));
        replicas.add(node);
        if (roles == Roles.ELECTED) {
            node.enableControllerMode();
            if (!region.isEmpty()) {
                configureMirroring(node);
            }
        }
        node.set(settings);
        if (roles == Roles.FIXED && replicas.size() > 1) {
            node.set("brokerRole=SLAVE", "brokerId=" + (replicas.size() - 1));
        }
        return node;
    }

    private void configureMirroring(BrokerNode added) {
        added.set("mirrorRegion=" + added.region());
        if (!added.region().equals(cluster.regions().get(0))) {
            added.set("mirrorStandby=true");
        }
        String earlierHosts = hostsOf(replicas.subList(0, replicas.size() - 1));
        replicas.stream()
                // A replica keeps a list that the test has set.
                .filter(node -> node == added || node.setting("haAllow").equals(earlierHosts))
                .forEach(node -> node.set("haAllow=" + hostsOf(replicas)));
    }

    private static String hostsOf(List<BrokerNode> nodes) {
        return nodes.stream().map(node -> node.host().ip()).distinct().collect(Collectors.joining(";"));
    }

    /** Starts the replicas of a new group in turn, so that the first is the master and replica N has the id N. */
    public BrokerGroup start() throws Exception {
        return start(replicas.size());
    }

    /** The same for only the first replicas. */
    public BrokerGroup start(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            if (i >= 2) {
                // A master that has had no slave in sync for 3 s loses its role if two other replicas run.
                awaitHealthy();
            }
            replicas.get(i).start();
        }
        awaitHealthy().awaitRegistered();
        return this;
    }

    /** Waits until all running replicas are in sync at the same offset, and returns their only master. */
    public BrokerNode awaitHealthy() {
        return awaitHealthy(replicas);
    }

    /** The same for the replicas of the active region. */
    public BrokerNode awaitHealthy(String region) {
        return awaitHealthy(replicas(region));
    }

    private BrokerNode awaitHealthy(List<BrokerNode> nodes) {
        AtomicReference<BrokerNode> master = new AtomicReference<>();
        Polling.until(() -> {
            List<BrokerNode> running =
                    nodes.stream().filter(BrokerNode::isRunning).toList();
            List<BrokerNode> masters =
                    running.stream().filter(BrokerNode::isMaster).toList();
            if (masters.size() != 1) {
                return Optional.of("the masters of " + running + " are " + masters);
            }
            master.set(masters.get(0));
            return replicationProblem(running);
        });
        return master.get();
    }

    private static Optional<String> replicationProblem(List<BrokerNode> running) {
        for (BrokerNode node : running) {
            Optional<String> problem = node.probe().replicationProblem();
            if (problem.isPresent()) {
                return Optional.of(node + " reports: " + problem.get());
            }
        }
        List<Long> ends = running.stream().map(node -> node.probe().logEnd()).toList();
        return ends.stream().distinct().count() == 1
                ? Optional.empty()
                : Optional.of("the logs of " + running + " end at " + ends);
    }
}
