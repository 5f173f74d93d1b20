package io.pharos.interop.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Workload;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code pharos standalone --replicas 3}, operated with the commands of Pharos and of Apache RocketMQ. In every run,
 * {@code FirstStepsTest} follows the tutorial on such a cluster, and {@code SmokeTest} kills a master under Apache's
 * clients.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
class StandaloneClusterTest {
    private static final int PORTS = 64;

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(StandaloneClusterTest.class);
    private final List<ProcessHandle> nodes = new ArrayList<>();
    private ServerSocket marker;
    private int base;
    private String nameServers;

    /** The nodes need more adjacent ports than {@code TestPorts} gives, so they use a range below its own. */
    @BeforeEach
    void reservePorts() throws IOException {
        await().ignoreExceptions().until(() -> {
            base = 2_000 + PORTS * ThreadLocalRandom.current().nextInt(100);
            for (int port = base; port < base + PORTS; port++) {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            }
            return true;
        });
        marker = new ServerSocket(base + PORTS - 1, 1, InetAddress.getLoopbackAddress());
        nameServers = address(0) + ";" + address(10) + ";" + address(20);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.forEach(ProcessHandle::destroyForcibly);
        lab.close();
        marker.close();
    }

    private String address(int offset) {
        return "127.0.0.1:" + (base + offset);
    }

    private int nodeOf(String broker) {
        return List.of(address(34), address(44), address(54)).indexOf(broker) + 1;
    }

    private ChildJvm standalone(String... more) {
        List<String> arguments =
                new ArrayList<>(List.of("standalone", "--replicas", "3", "--data", directory.toString()));
        arguments.addAll(List.of("--port", Integer.toString(base), "--broker-port", Integer.toString(base + 34)));
        for (String setting : List.of(
                "metricsPort=0",
                "grpcServerPort=" + (base + 6),
                "nameserver.metricsPort=0",
                "mappedFileSizeCommitLog=16777216",
                "leaveRelaySeconds=8",
                "messageDelayLevel=1s 1s 1s 1s 1s 1s 1s",
                // A loaded machine must not cause a failover of its own.
                "controllerHeartBeatTimeoutMills=20000",
                "haMaxTimeSlaveNotCatchup=5000",
                "slaveTimeout=20000")) {
            arguments.addAll(List.of("--set", setting));
        }
        arguments.addAll(List.of(more));
        return lab.pharos(List.of(), arguments);
    }

    private static String output(ChildJvm child) throws IOException {
        return (Files.readString(child.directory().resolve("output.log"))
                        + Files.readString(child.directory().resolve("errors.log")))
                .replaceAll(" +", " ");
    }

    private String run(String command) throws IOException {
        ChildJvm child = lab.pharos((command + " --timeout 30s -n " + nameServers).split(" ", -1));
        Inspector.eventually(command).until(() -> !child.isAlive());
        return output(child);
    }

    private ChildJvm start(String... more) throws IOException {
        ChildJvm cluster = standalone(more);
        Inspector.eventually("the greeting")
                .until(() -> !cluster.isAlive() || output(cluster).contains("Ctrl-C"));
        Pattern.compile("node \\d pid (\\d+)")
                .matcher(output(cluster))
                .results()
                .forEach(found -> nodes.add(
                        ProcessHandle.of(Long.parseLong(found.group(1))).orElseThrow()));
        assertThat(output(cluster)).contains("(master)", "console http://127.0.0.1:", nameServers);
        assertThat(output(cluster)).contains("gRPC " + address(6), "gRPC " + address(16), "gRPC " + address(26));
        assertThat(nodes).hasSize(3);
        if (more.length == 0) {
            try (Inspector inspector = new Inspector(nameServers)) {
                Pattern.compile("node (\\d) .* broker (\\S+)")
                        .matcher(output(cluster))
                        .results()
                        .forEach(node -> assertThat(inspector
                                        .broker(node.group(2))
                                        .runtime()
                                        .stats()
                                        .values())
                                .containsEntry("pharosReplicaId", node.group(1)));
            }
        }
        return cluster;
    }

    @Test
    void apacheClientsAreServedThroughTheLossOfTheMastersDisk() throws Exception {
        start();
        try (Inspector inspector = new Inspector(nameServers)) {
            inspector.createTopic("apache");
            inspector.createTopic("grpc");
            inspector.broker(inspector.awaitHealthy(3)).putGroup(GroupConfig.of("late"));
            Workload remoting = lab.workload(Release.V5_5_0, nameServers, "apache", 2_000);
            GrpcClient grpc = new PopPeers(lab).java(address(6) + ";" + address(16) + ";" + address(26));
            Consumer<String> serve = body -> {
                int before = remoting.counts().acknowledged();
                Inspector.eventually("a gRPC send").untilAsserted(() -> grpc.send("grpc", body, "tag"));
                Inspector.eventually("remoting sends")
                        .until(() -> remoting.counts().acknowledged() > before + 100);
            };
            serve.accept("before");

            int lost = nodeOf(inspector.awaitHealthy(3));
            nodes.get(lost - 1).destroyForcibly();
            nodes.get(lost - 1).onExit().join();
            Server.delete(directory.resolve("node-" + lost));
            serve.accept("during");
            standalone("--node", Integer.toString(lost));
            inspector.awaitHealthy(3);
            serve.accept("after");

            remoting.halt();
            Inspector.eventually("the remoting consumers")
                    .until(() -> remoting.counts().missing() == 0);
            grpc.push("late", "grpc");
            Inspector.eventually("the gRPC consumer")
                    .untilAsserted(() -> assertThat(grpc.pushed("late"))
                            .map(text -> text.substring(0, text.indexOf('|')))
                            .contains("before", "during", "after"));
            Inspector.eventually("the new copy")
                    .untilAsserted(() -> assertThat(inspector.records(address(24 + 10 * lost), "grpc"))
                            .map(record -> UTF_8.decode(record.body()).toString())
                            .contains("before", "during", "after"));
            Inspector.eventually("doctor")
                    .untilAsserted(() -> assertThat(new Doctor(inspector.client).examine())
                            .noneMatch(finding -> finding.check() == Finding.Check.CONTROLLER
                                    || finding.check() == Finding.Check.REPLICATION));
        }
    }

    /**
     * A command of the tutorial.
     *
     * @param terminal the one that the text before it has named last
     */
    private record Step(String terminal, String command, List<String> expected) {}

    /** Only the ports and the data directory are replaced. */
    private List<Step> tutorialSteps() throws IOException {
        String page = Files.readString(Path.of("../../docs/start/tutorial.md"))
                .replace("127.0.0.1:9876;127.0.0.1:9886;127.0.0.1:9896", nameServers)
                .replace("127.0.0.1:10941", address(60))
                .replace("data/", directory + "/");
        List<Step> steps = new ArrayList<>();
        String terminal = "";
        Matcher part = Pattern.compile("(?s)[Ii]n (?:the )?(\\w+) terminal|```console\\n(.*?)```")
                .matcher(page);
        while (part.find()) {
            if (part.group(1) != null) {
                terminal = part.group(1);
                continue;
            }
            for (String text :
                    Stream.of(part.group(2).split("(?m)^\\$ ", -1)).skip(1).toList()) {
                steps.add(new Step(
                        terminal,
                        text.lines().findFirst().orElseThrow(),
                        text.lines().skip(1).toList()));
            }
        }
        assertThat(page).contains("You need four terminals");
        assertThat(steps.stream().map(Step::terminal).distinct()).hasSize(4);
        return steps;
    }

    /** Lets a shell read the command, after the lines that were exported in its terminal. */
    private ChildJvm type(String exports, String command) {
        String script = exports + "jvm=(\"$@\"); pharos() { exec \"${jvm[@]}\" \"$@\"; }; " + command;
        return lab.pharos(List.of("bash", "-c", script, "terminal"), List.of());
    }

    /** Runs each command of the tutorial in its terminal, and expects the output that the page shows. */
    @Test
    void tutorialWorksAsWritten() throws Exception {
        Map<String, String> exports = new HashMap<>();
        Set<String> busy = new HashSet<>();
        try (Inspector inspector = new Inspector(nameServers)) {
            int master = 0;
            for (Step step : tutorialSteps()) {
                String command = step.command;
                String exported = exports.getOrDefault(step.terminal, "");
                assertThat(busy).as(command).doesNotContain(step.terminal);
                if (command.matches("pharos (standalone|broker --listen) .*")) {
                    busy.add(step.terminal);
                }
                if (command.equals("pharos standalone --replicas 3")) {
                    assertThat(output(start("--set", "permissionGraceSeconds=1")))
                            .contains(step.expected);
                    master = nodeOf(inspector.awaitHealthy(3));
                } else if (command.equals("kill -9 PID")) {
                    nodes.get(master - 1).destroyForcibly();
                    inspector.awaitHealthy(2);
                } else if (command.equals("pharos standalone --replicas 3 --node NUMBER")) {
                    standalone("--node", Integer.toString(master), "--set", "permissionGraceSeconds=1");
                    inspector.awaitHealthy(3);
                } else if (command.startsWith("pharos broker --listen")) {
                    ChildJvm broker = type(exported, command + " --set metricsPort=0");
                    Inspector.eventually(command)
                            .untilAsserted(() -> assertThat(output(broker)).contains(step.expected));
                    Inspector.eventually("its registration")
                            .until(() -> Roster.read(inspector.client).broker("broker-b") != null);
                } else if (command.startsWith("export ")) {
                    exports.merge(step.terminal, command + "; ", String::concat);
                } else {
                    // Without the variable, the command would go to the default port, which is not this test's.
                    assertThat(exported).as(command).contains(nameServers);
                    ChildJvm child = type(exported, command + " --timeout 30s");
                    Inspector.eventually(command).until(() -> !child.isAlive());
                    String printed = output(child);
                    step.expected.forEach(
                            line -> assertThat(printed).as(command).contains(line));
                }
            }
        }
    }

    @Test
    void masterRoleMovesWithoutAFailedSendAndFaultsAreShown() throws Exception {
        ChildJvm cluster = start();
        try (Inspector inspector = new Inspector(nameServers)) {
            Inspector.nowOrEventually("no findings")
                    .untilAsserted(() -> assertThat(run("doctor")).startsWith("No problems"));
            inspector.createTopic(Inspector.TOPIC);
            inspector.createTopic("apache");
            int stopped = handOverUnderLoad(inspector);
            Inspector.eventually("the restart hint")
                    .untilAsserted(() -> assertThat(output(cluster))
                            .contains(
                                    "Node " + stopped + " (pid",
                                    "pharos standalone --replicas 3",
                                    "--node " + stopped));

            String master = inspector.awaitHealthy(2);
            Inspector.nowOrEventually("the stopped node")
                    .untilAsserted(() -> assertThat(run("cluster"))
                            .contains("broker-a automatic", "master " + master + " yes", "DOWN", "FAILED"));
            Inspector.nowOrEventually("its findings")
                    .untilAsserted(() -> assertThat(run("doctor"))
                            .contains("[controller]", "not running", "sends stop if one more fails"));
            ChildJvm restarted = standalone("--node", Integer.toString(stopped));
            inspector.awaitHealthy(3);
            restarted.kill();
            nodes.get(nodeOf(master) - 1).destroyForcibly();
            Inspector.eventually("the findings")
                    .untilAsserted(() ->
                            assertThat(run("doctor")).contains("[no_master] broker-a", "no controller is the leader"));
            assertThat(run("cluster")).contains("automatic NONE", "NO-LEADER");
            assertThat(run("broker elect broker-a")).contains("start a majority");
        }
        cluster.terminate();
        assertThat(nodes).noneMatch(ProcessHandle::isAlive);
    }

    /** Returns the node that was stopped. */
    private int handOverUnderLoad(Inspector inspector) throws Exception {
        MqAdmin mqAdmin = lab.mqAdmin();
        Workload apache = lab.workload(Release.V5_5_0, nameServers, "apache", 2_000);
        try (History ours = new History(nameServers, List.of(History.Kind.PLAIN, History.Kind.ORDERED))) {
            ours.setFaulty(true);
            Inspector.eventually("Apache's sends").until(() -> apache.counts().acknowledged() > 100);
            String first = inspector.awaitHealthy(3);
            assertThat(run("broker elect broker-a --replica 9")).contains("there is no replica 9");
            String elected = run("broker elect broker-a");
            String second = inspector.awaitHealthy(3);
            assertThat(second).isNotEqualTo(first);
            assertThat(elected).contains(" at " + second + " is the master of broker-a");

            electWithMqAdmin(mqAdmin, inspector, first);
            ProcessHandle master = nodes.get(nodeOf(first) - 1);
            master.destroy();
            Inspector.eventually("the master's end").until(() -> !master.isAlive());
            int before = apache.counts().acknowledged();
            Inspector.eventually("Apache's sends").until(() -> apache.counts().acknowledged() > before + 100);
            apache.halt();
            ours.halt();

            assertThat(apache.counts().failed()).isZero();
            assertThat(ours.failures()).isEmpty();
            Inspector.eventually("Apache's consumers")
                    .until(() -> apache.counts().missing() == 0);
            ours.awaitAllConsumed();
            ours.check(inspector.messages(inspector.awaitHealthy(2)));
            return nodeOf(first);
        }
    }

    private void electWithMqAdmin(MqAdmin mqAdmin, Inspector inspector, String target) {
        String controller = address(2);
        assertThat(mqAdmin.run(nameServers, "getControllerMetaData", "-a", controller)
                        .out())
                .contains("#ControllerLeaderAddress\t127.0.0.1:", "n3:" + address(22));
        long id = inspector.state().groups().get(0).replicas().stream()
                .filter(replica -> replica.address().equals(target))
                .findFirst()
                .orElseThrow()
                .id();
        MqAdmin.Outcome election = mqAdmin.run(
                nameServers, "electMaster", "-a", controller, "-c", "DefaultCluster", "-bn", "broker-a", "-b", "" + id);
        assertThat(election.out()).as(election.err()).contains("#BrokerMasterAddr\t" + target);
        Inspector.nowOrEventually("the whole sync state set")
                .untilAsserted(
                        () -> assertThat(mqAdmin.run(nameServers, "getSyncStateSet", "-a", controller, "-b", "broker-a")
                                        .out())
                                .contains("#MasterAddr\t" + target, "#SyncStateSetNums\t3"));
        Inspector.eventually("the elected master")
                .until(() -> inspector.awaitHealthy(3).equals(target));
    }
}
