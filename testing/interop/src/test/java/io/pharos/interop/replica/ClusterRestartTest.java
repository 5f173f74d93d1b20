package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.CommandHook;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows restart.md with three machines and two groups of real processes, under load. Each machine has a loopback address.
 * In every run, {@link ReleaseUpgradeTest} restarts a cluster under the same load, and {@code RestartTest} replaces machines.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
class ClusterRestartTest {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRestartTest.class);
    private static final List<String> GROUPS = List.of("broker-a", "broker-b");
    private static final int MACHINES = 3;
    private static final int REPLACED = Soak.count(1, MACHINES);

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(ClusterRestartTest.class);
    private final List<String> nameServers = addresses();
    private final List<String> controllers = addresses();
    private final Map<String, List<String>> brokers = Map.of("broker-a", addresses(), "broker-b", addresses());
    private final Map<String, List<String>> grpc = Map.of("broker-a", addresses(), "broker-b", addresses());
    private final Map<String, Server> servers = new HashMap<>();
    private final List<String> restarted = new ArrayList<>();
    private final Inspector inspector = Inspector.withShortTimeout(String.join(";", nameServers.subList(0, MACHINES)));

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
    }

    @Test
    void restartWithOnlyOurClients() throws Exception {
        startCluster(Lab.ownClasspath());
        try (MixedLoad load = new MixedLoad(inspector, String.join(";", nameServers.subList(0, MACHINES)))) {
            restart(load, "ours");
            load.verify(GROUPS.stream().map(group -> brokers.get(group).get(0)).toList());
        }
    }

    @Test
    void upgradeFromTheLastReleaseAndThenReplaceMachines() throws Exception {
        startCluster(PreviousBuild.LAST_RELEASE.classpath());
        // Our client cannot change its list, so it knows the future addresses too.
        try (MixedLoad load = new MixedLoad(inspector, String.join(";", nameServers))) {
            load.addApacheClients(
                    lab, String.join(";", nameServers.subList(0, MACHINES)), String.join(";", grpc.get("broker-a")));
            restart(load, "ours and Apache's");
            assertThat(restarted).containsExactlyInAnyOrderElementsOf(servers.keySet());
            // The order of message groups is checked once all brokers run this build.
            load.checkGrpcOrderFromNow();
            for (int old = 0; old < REPLACED; old++) {
                replace(old, load);
                LOG.info("machine replaced number=[{}] sends=[{}] failures=[{}]", old, load.sends(), load.failures());
            }
            assertThat(run(REPLACED, "cluster"))
                    .doesNotContain("DOWN")
                    .doesNotContain(IntStream.range(0, REPLACED)
                            .mapToObj(old -> host(old) + ":")
                            .toList());
            load.verify(GROUPS.stream()
                    .map(group -> brokers.get(group).get(MACHINES + REPLACED - 1))
                    .toList());
        }
    }

    private void restart(MixedLoad load, String clients) throws Exception {
        var unused = load.longestSend();
        long start = System.nanoTime();
        run(0, "restart", (role, address) -> {
            servers.get(address).switchTo(Lab.ownClasspath());
            restarted.add(address);
        });
        LOG.info(
                "cluster restarted clients=[{}] seconds=[{}] longestSendMillis=[{}] sends=[{}] failures=[{}]",
                clients,
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                load.longestSend().toMillis(),
                load.sends(),
                load.failures());
        assertThat(inspector.state().groups().stream()
                        .flatMap(group -> group.replicas().stream())
                        .filter(replica -> replica.role() == Replica.Role.MASTER)
                        .map(replica -> replica.address().split(":", -1)[0]))
                .hasSize(GROUPS.size())
                .doesNotHaveDuplicates();
    }

    private void replace(int old, MixedLoad load) throws Exception {
        int added = old + MACHINES;
        ClusterSnapshot state = inspector.state();
        startNameServer(Lab.ownClasspath(), added, old, added + 1);
        GROUPS.forEach(group -> startBroker(Lab.ownClasspath(), group, added, old + 1));
        run(old, "controller replace n" + old + " n" + added + " " + controllers.get(added));
        run(old, "nameserver replace " + nameServers.get(old) + " " + nameServers.get(added));
        // Apache's client shuffles a new list, and loses a whole poll if it then picks a stopped name server.
        load.setApacheNameServers(String.join(";", nameServers.subList(old + 1, added + 1)));
        servers.get(nameServers.get(old)).process().terminate();
        for (String group : GROUPS) {
            long id = state.groups().stream()
                    .flatMap(each -> each.replicas().stream())
                    .filter(replica ->
                            replica.address().equals(brokers.get(group).get(old)))
                    .findFirst()
                    .orElseThrow()
                    .id();
            run(
                    old + 1,
                    "replica replace " + group + " " + id + " "
                            + brokers.get(group).get(added),
                    (role, address) -> servers.get(address).process().terminate());
        }
    }

    private void startCluster(String build) {
        for (int machine = 0; machine < MACHINES; machine++) {
            startNameServer(build, machine, 0, MACHINES);
            for (String group : GROUPS) {
                startBroker(build, group, machine, 0);
            }
        }
        Inspector.eventually("two groups in sync")
                .atMost(Duration.ofMinutes(5))
                .untilAsserted(() -> assertThat(inspector.state().groups().stream()
                                .flatMap(group -> group.replicas().stream())
                                .filter(replica -> replica.problem() == null && Boolean.TRUE.equals(replica.inSync())))
                        .hasSize(GROUPS.size() * MACHINES));
    }

    private void startNameServer(String build, int machine, int firstPeer, int endPeer) {
        start(
                build,
                "nameserver",
                nameServers.get(machine),
                List.of(
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers="
                                + IntStream.range(firstPeer, endPeer)
                                        .mapToObj(peer -> "n" + peer + "-" + controllers.get(peer))
                                        .collect(Collectors.joining(";")),
                        "controllerDLegerSelfId=n" + machine,
                        "controllerRaftPortOffset=1"));
    }

    private void startBroker(String build, String group, int machine, int firstPeer) {
        start(
                build,
                "broker",
                brokers.get(group).get(machine),
                List.of(
                        "brokerName=" + group,
                        "namesrvAddr=" + String.join(";", nameServers.subList(firstPeer, firstPeer + MACHINES)),
                        "enableControllerMode=true",
                        "controllerAddr=" + String.join(";", controllers.subList(firstPeer, firstPeer + MACHINES)),
                        "grpcServerPort=" + grpc.get(group).get(machine).split(":", -1)[1],
                        "mappedFileSizeCommitLog=" + Cluster.SEGMENT_BYTES,
                        // A loaded machine must not cause a failover of its own.
                        "controllerHeartBeatTimeoutMills=20000",
                        "haMaxTimeSlaveNotCatchup=5000",
                        "slaveTimeout=30000"));
    }

    private void start(String build, String command, String address, List<String> settings) {
        servers.put(
                address,
                new Server(
                        lab,
                        List.of(),
                        build,
                        command,
                        address,
                        directory.resolve(address.replace(':', '-')),
                        settings));
    }

    private String run(int firstNameServer, String line) throws Exception {
        return finish(launch(firstNameServer, line));
    }

    private void run(int firstNameServer, String line, CommandHook.Action action) throws Exception {
        CommandHook hook = new CommandHook(directory);
        ChildJvm child = launch(firstNameServer, line + " --wait 3m --exec " + hook.command());
        hook.serve(() -> !child.isAlive(), action);
        finish(child);
    }

    private ChildJvm launch(int firstNameServer, String line) {
        return lab.pharos(
                (line + " -n " + String.join(";", nameServers.subList(firstNameServer, firstNameServer + MACHINES)))
                        .split(" ", -1));
    }

    static String finish(ChildJvm child) throws IOException {
        Inspector.eventually("the command").until(() -> !child.isAlive());
        String output = Files.readString(child.directory().resolve("output.log"))
                + Files.readString(child.directory().resolve("errors.log"));
        LOG.info("command finished output=[{}]", output);
        assertThat(child.exitCode()).as(output).isZero();
        return output;
    }

    private static String host(int machine) {
        return "127.0.0." + (11 + machine);
    }

    /** One address on each of the first machines, and on each that replaces one. */
    private static List<String> addresses() {
        return IntStream.range(0, 2 * MACHINES)
                .mapToObj(machine -> host(machine) + ":" + TestPorts.reserve())
                .toList();
    }
}
