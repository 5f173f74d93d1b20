package io.pharos.simulation.cluster;

import io.pharos.simulation.history.History;
import io.pharos.simulation.internal.runtime.Machine;
import io.pharos.simulation.scenario.Scenario;
import io.pharos.simulation.scenario.Step;
import io.pharos.simulation.scenario.Step.Verb;
import io.pharos.testcluster.BrokerGroup;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.ClusterBuilder;
import io.pharos.testcluster.ServerNode;
import io.pharos.testcluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;

/** The secured cluster of a scenario, and the machines of its applications and its operator. */
public final class Site {
    public final History history;
    public final TestCluster cluster;
    public final Path directory;
    public final Machine applications;
    public final Machine operator;

    private final SimulatedBackend backend;
    private final List<BrokerGroup> spares = new ArrayList<>();

    /** The servers that are meant to run. */
    private final Set<ServerNode<?>> servers = new LinkedHashSet<>();

    public Site(Scenario scenario, History history, Path directory) {
        this.history = history;
        this.directory = directory;
        backend = new SimulatedBackend(directory);
        ClusterBuilder builder = TestCluster.on(backend).secured();
        scenario.all(Verb.NAMESERVERS)
                .filter(step -> step.number(0) > 1)
                .forEach(step -> builder.nameServers(step.number(0)).peers());
        scenario.all(Verb.GROUP).forEach(step -> addGroup(builder, step));
        cluster = builder.build();
        scenario.all(Verb.GROUP)
                .filter(step -> step.arguments().contains("spare"))
                .forEach(step -> spares.add(cluster.group(step.word(0))));
        for (Step skew : scenario.all(Verb.SKEW).toList()) {
            cluster.group(skew.word(0))
                    .replicas()
                    .forEach(node -> host(node).machine().stepClock(Duration.ofSeconds(skew.number(1))));
        }
        applications = backend.newMachine("applications");
        operator = backend.newMachine("operator");
    }

    private static void addGroup(ClusterBuilder builder, Step step) {
        if (step.word(1).equals("elected")) {
            builder.elected(step.word(0), 3);
        } else if (step.word(1).equals("slaved")) {
            builder.masterWithSlaves(step.word(0), 1);
        } else {
            builder.master(step.word(0));
        }
    }

    public void start() throws Exception {
        cluster.startNameServers();
        servers.addAll(cluster.nameServers());
        for (BrokerGroup group : groups()) {
            group.start();
            servers.addAll(group.replicas());
        }
    }

    /** Starts a group if it is still a spare one. */
    public void startSpare(String name) {
        BrokerGroup group = cluster.group(name);
        if (spares.remove(group)) {
            servers.addAll(group.replicas());
            group.replicas().forEach(this::boot);
            Time.sleep(10);
        }
    }

    /** The groups that have started. */
    public List<BrokerGroup> groups() {
        return cluster.groups().stream()
                .filter(group -> !spares.contains(group))
                .toList();
    }

    public List<ServerNode<?>> servers() {
        return List.copyOf(servers);
    }

    public Machine newMachine(String name) {
        return backend.newMachine(name);
    }

    public List<Machine> machines() {
        return backend.machines();
    }

    /** The servers that a step's target names; none if they have not started yet. */
    public List<ServerNode<?>> find(String target) {
        return servers.stream()
                .filter(node -> node.name().equals(target)
                        || (node instanceof BrokerNode broker
                                && (broker.brokerName().equals(target)
                                        || (target.equals(broker.brokerName() + "-master") && broker.isMaster()))))
                .toList();
    }

    public static SimulatedHost host(ServerNode<?> node) {
        return (SimulatedHost) node.host();
    }

    /** Null for a name server. */
    public static String groupOf(ServerNode<?> node) {
        return node instanceof BrokerNode broker ? broker.brokerName() : null;
    }

    public void kill(ServerNode<?> node) {
        host(node).process().kill();
        node.markKilled();
    }

    /** Starts a server in the background, unless it has a process. */
    public void boot(ServerNode<?> node) {
        Time.spawn(() -> {
            if (host(node).process().isKilled()) {
                launch(node);
            }
        });
    }

    private void launch(ServerNode<?> node) {
        try {
            history.note("start " + node);
            node.launch();
        } catch (Exception failure) {
            if (!(failure instanceof CancellationException || failure.getCause() instanceof CancellationException)) {
                history.note(node + " did not start: " + failure.getCause());
            }
        }
    }
}
