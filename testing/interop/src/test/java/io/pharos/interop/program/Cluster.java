package io.pharos.interop.program;

import static org.awaitility.Awaitility.await;

import io.pharos.app.InProcessCommand;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.TcpBalancer;
import io.pharos.interop.program.Step.Fault;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.awaitility.core.TerminalFailureException;

/** The servers of a batch, Pharos's or Apache RocketMQ's, and their faults. */
final class Cluster implements AutoCloseable {
    /** The shortest that a broker accepts. */
    static final Duration STUCK_AFTER = Duration.ofSeconds(30);

    private static final Duration RECOVERY = Duration.ofMinutes(3);
    private static final int COMMANDS_AT_ONCE = 3;
    private static final Duration DOCTOR_PERIOD = Duration.ofSeconds(8);

    private final Lab lab;
    private final Servers servers;
    private final Topology topology;
    private final NameServer nameServer;
    private final String controller = "127.0.0.1:" + TestPorts.reserve();
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final TcpBalancer balancer;
    private final Semaphore commands = new Semaphore(COMMANDS_AT_ONCE, true);
    private char nextName = 'a';
    private String proxy;
    private String diagnosis;
    private long diagnosedNanos;

    private record Node(Broker broker, int grpcPort) {}

    /** Whose servers run: those of a build of Pharos, or with an empty class path, those of Apache RocketMQ. */
    record Servers(String classpath) {
        static final Servers APACHE = new Servers("");

        boolean isApache() {
            return equals(APACHE);
        }
    }

    Cluster(Lab lab, Servers servers, Topology topology) throws IOException {
        this.lab = lab;
        this.servers = servers;
        this.topology = topology;
        Map<String, String> controllerKeys = Map.of(
                "enableControllerInNamesrv", "true",
                "controllerDLegerPeers", "n0-" + controller,
                "controllerDLegerSelfId", "n0",
                "controllerRaftPortOffset", "1");
        nameServer = lab.nameServer(
                servers.isApache() ? NameServer.Kind.STOCK : NameServer.Kind.PHAROS,
                topology == Topology.ELECTED ? controllerKeys : Map.of());
        for (int group = 0; group < topology.groups(); group++) {
            startGroup();
        }
        awaitHealthy();
        balancer = new TcpBalancer(() -> nodes.stream().map(Node::grpcPort).toList());
    }

    private void startGroup() {
        String name = String.valueOf(nextName++);
        for (int replica = 0; replica < (topology == Topology.ELECTED ? 2 : 1); replica++) {
            int grpcPort = TestPorts.reserve();
            BrokerSpec spec = BrokerSpec.master(name, nameServer.address())
                    .with("messageDelayLevel", "1s ".repeat(18).strip());
            if (!servers.isApache()) {
                spec = spec.as(Broker.Kind.PHAROS)
                        .with("grpcServerPort", Integer.toString(grpcPort))
                        .with("grpcRouteMode", topology.hasBalancer() ? "PROXY" : "DIRECT")
                        .with("stuckQueueSeconds", Long.toString(STUCK_AFTER.toSeconds()))
                        .with("permissionGraceSeconds", "2")
                        .with("leaveRelaySeconds", "5");
            }
            if (topology == Topology.ELECTED) {
                spec = spec.with("enableControllerMode", "true")
                        .with("controllerAddr", controller)
                        .with("minInSyncReplicas", "1")
                        // Only a fault may change the roles, however busy the machine is.
                        .with("controllerHeartBeatTimeoutMills", "20000")
                        .with("haMaxTimeSlaveNotCatchup", "20000")
                        .with("slaveTimeout", "25000");
            }
            nodes.add(new Node(lab.broker(spec, servers.classpath()), grpcPort));
        }
    }

    boolean isApache() {
        return servers.isApache();
    }

    String nameServer() {
        return nameServer.address();
    }

    synchronized String grpcEndpoint() throws IOException {
        if (servers.isApache()) {
            proxy = proxy == null ? startProxy() : proxy;
            return proxy;
        }
        return topology.hasBalancer()
                ? balancer.address()
                : "127.0.0.1:" + nodes.get(0).grpcPort();
    }

    /** Apache RocketMQ's proxy exits if a cold broker misses the fixed timeout of its first request. */
    private String startProxy() {
        return await("the proxy")
                .pollInSameThread()
                .atMost(RECOVERY)
                .ignoreException(TerminalFailureException.class)
                .until(() -> new PopPeers(lab).proxy(nameServer()), Objects::nonNull);
    }

    /** The names of the broker groups. Faults hit the last one. */
    List<String> groups() {
        return nodes.stream().map(node -> node.broker().name()).distinct().toList();
    }

    String lastGroup() {
        return nodes.get(nodes.size() - 1).broker().name();
    }

    /** Whether a replaced broker's messages are lost, because it has no replica. */
    boolean losesReplacedStore() {
        return topology != Topology.ELECTED;
    }

    /** Runs a command of {@code pharos} against this cluster. */
    InProcessCommand pharos(String line) {
        commands.acquireUninterruptibly();
        try {
            return InProcessCommand.run((line + " -n " + nameServer() + " --timeout 30s").split(" ", -1));
        } finally {
            commands.release();
        }
    }

    /** A recent output of {@code doctor}. It checks all groups, so the programs share its runs. */
    synchronized String doctor() {
        if (diagnosis == null || System.nanoTime() - diagnosedNanos > DOCTOR_PERIOD.toNanos()) {
            diagnosis = pharos("doctor").output();
            diagnosedNanos = System.nanoTime();
        }
        return diagnosis;
    }

    /** Runs a command that must succeed. Returns its output. */
    String mustRun(String line) {
        InProcessCommand command = pharos(line);
        if (command.exitCode() != 0) {
            throw new IllegalStateException("pharos " + line + ": " + command.output());
        }
        return command.output();
    }

    /**
     * Returns once the servers have recovered from it. A drain does not wait for the topics and groups that are {@code ignored}.
     * {@code duringOutage} runs before a stopped or killed broker starts again on its store.
     */
    void inject(Fault fault, List<String> ignored, Runnable duringOutage) {
        Broker master = master();
        switch (fault) {
            case RESTART_BROKER -> {
                master.child().terminate();
                restart(master, duringOutage);
            }
            case KILL_BROKER -> {
                master.child().kill();
                restart(master, duringOutage);
            }
            case REPLACE_BROKER -> replace(master);
            case ELECT -> mustRun("broker elect " + lastGroup());
            case ADD_GROUP -> {
                startGroup();
                awaitHealthy();
                if (!isApache()) {
                    mustRun("broker add " + lastGroup() + " --yes");
                }
            }
            case DRAIN -> drain(master, ignored);
            default -> throw new IllegalArgumentException(fault + " is no fault of a server");
        }
        awaitHealthy();
    }

    private Broker master() {
        String route = nameServer.route(lastGroup()).body();
        return nodes.stream()
                .map(Node::broker)
                .filter(broker -> route.matches(".*\\b0\"?:\"" + broker.address() + "\".*"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no master in " + route));
    }

    private void restart(Broker broker, Runnable duringOutage) {
        await("the removal of " + broker.address())
                .atMost(RECOVERY)
                .until(() -> !nameServer.route(broker.name()).body().contains(broker.address()));
        duringOutage.run();
        broker.restart();
    }

    private void replace(Broker master) {
        master.child().kill();
        Lab.remove(master.child().directory().resolve("store"));
        restart(master, () -> {});
        awaitHealthy();
        if (!isApache() && losesReplacedStore()) {
            mustRun("broker add " + master.name() + " --accept-store --yes");
        }
    }

    private void drain(Broker master, List<String> ignored) {
        String name = master.name();
        String options = ignored.stream()
                .map(program -> " --ignore-group " + program + " --ignore-topic " + program)
                .collect(Collectors.joining());
        mustRun("drain " + name + " --yes --handover --quiet-period 2s --deadline 3m" + options);
        nodes.removeIf(node -> node.broker().equals(master));
        master.child().terminate();
        mustRun("broker remove " + name + " --yes");
    }

    private void awaitHealthy() {
        nodes.forEach(node -> node.broker().awaitRegistered(nameServer));
        if (topology == Topology.ELECTED) {
            await("both replicas in sync")
                    .atMost(RECOVERY)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> pharos("cluster -o json").output().split("\"inSync\":true", -1).length == 3);
        }
    }

    @Override
    public void close() throws IOException {
        balancer.close();
    }
}
