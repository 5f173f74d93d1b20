package io.pharos.simulation.cluster;

import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.http.HttpPort;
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
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;

/** The secured cluster of a scenario, and the machines of its applications and its operator. */
public final class Site {
    public static final int HTTP_PORT = 8082;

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
        scenario.all(Verb.SET)
                .forEach(step -> cluster.group(step.word(0))
                        .replicas()
                        .forEach(node -> node.set(step.rest(1).split(" ", -1))));
        if (scenario.all(Verb.START).anyMatch(step -> step.word(0).startsWith("http"))) {
            cluster.brokers().forEach(node -> node.setFactory(Site::startWithHttp));
        }
        for (Step skew : scenario.all(Verb.SKEW).toList()) {
            cluster.group(skew.word(0))
                    .replicas()
                    .forEach(node -> host(node).machine().stepClock(Duration.ofSeconds(skew.number(1))));
        }
        for (Step disk : scenario.all(Verb.DISK).toList()) {
            cluster.group(disk.word(0))
                    .replicas()
                    .forEach(node -> host(node).machine().setMaxFlushTime(Duration.ofMillis(disk.number(1))));
        }
        applications = backend.newMachine("applications");
        operator = backend.newMachine("operator");
    }

    private static Broker startWithHttp(BrokerConfig config, Clock clock) throws IOException {
        Broker broker = Broker.start(config, clock);
        HttpPort.open(broker.core(), HTTP_PORT);
        return broker;
    }

    private static void addGroup(ClusterBuilder builder, Step step) {
        if (step.word(1).equals("elected")) {
            builder.elected(step.word(0), 3);
        } else if (step.arguments().contains("sync")) {
            builder.masterWithSlaves(step.word(0), 1, "brokerRole=SYNC_MASTER", "inSyncReplicas=2");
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
        if (target.endsWith("-slave")) {
            return find(target.replace("-slave", "")).stream()
                    .filter(node -> node.isRunning() && !isMaster(node))
                    .limit(1)
                    .toList();
        }
        return servers.stream()
                .filter(node -> node.name().equals(target)
                        || target.equals(groupOf(node))
                        || (target.equals(groupOf(node) + "-master") && isMaster(node)))
                .toList();
    }

    static boolean isMaster(ServerNode<?> node) {
        return node instanceof BrokerNode broker && broker.isMaster();
    }

    /** Gives each server, none of which may run, another address. */
    void readdress() {
        for (ServerNode<?> node : cluster.nameServers()) {
            host(node).machine().moveTo(backend.newAddress());
            node.set("bindAddress=" + node.host().ip());
        }
        for (BrokerNode node : cluster.brokers()) {
            host(node).machine().moveTo(backend.newAddress());
            String ip = node.host().ip();
            node.set("bindAddress=" + ip, "brokerIP1=" + ip, "namesrvAddr=" + cluster.namesrvAddr());
        }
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
