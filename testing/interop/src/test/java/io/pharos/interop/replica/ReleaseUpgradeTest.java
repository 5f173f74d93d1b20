package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.client.PharosClient;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.CommandHook;
import io.pharos.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upgrades a loaded and secured cluster of the last release, with two groups. A soak run adds a standby region, upgrades in the
 * middle of a move of keys, goes back, and upgrades again. No server runs as root. {@code -Darchive=DIRECTORY} names an unpacked archive to
 * use in place of this build.
 */
@Tag(Tags.CLUSTER)
@Tag(Tags.SCALED)
class ReleaseUpgradeTest {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseUpgradeTest.class);
    private static final List<String> GROUPS = List.of("broker-a", "broker-b");
    private static final List<String> WITH_SLOTS = List.of("ours-ordered", "apache-ordered");
    private static final List<String> MOVING = List.of("apache-ordered", "grpc-ordered");
    private static final String SECRET = "a-secret";
    private static final List<String> SECURED = List.of(
            "authenticationEnabled=true",
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}");
    private static final List<String> UNPRIVILEGED = System.getProperty("user.name")
                    .equals("root")
            ? List.of(
                    "sh", "-c", "chown 65534 . && exec setpriv --reuid=65534 --regid=65534 --clear-groups \"$@\"", "sh")
            : List.of();

    @TempDir
    private Path directory;

    private final String[] signing = {"-Daccess.key=shop", "-Dsecret.key=" + SECRET};
    private final Lab lab = new Lab(ReleaseUpgradeTest.class, signing);
    private final List<String> east = addresses();
    private final List<String> west = Soak.isRunning() ? addresses() : List.of();
    private final String nameServers =
            Stream.concat(east.stream(), west.stream()).collect(Collectors.joining(";"));
    private final Map<String, Server> servers = new HashMap<>();
    private final List<String> grpcEndpoints = new ArrayList<>();
    /** The addresses of the first broker group in the active region. */
    private final List<String> firstGroup = new ArrayList<>();

    private final Inspector inspector = new Inspector(nameServers, new Credential("admin", SECRET));

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
    }

    @Test
    void noSendFailsAndNoMessageIsLostOrOvertaken() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        String previous = install("previous", PreviousBuild.LAST_RELEASE.classpath());
        String next = install("next", nextClasspath());
        startRegion(previous, "east", east, 3);
        Inspector.eventually("two groups in sync")
                .atMost(Duration.ofMinutes(5))
                .until(() -> replicas()
                                .filter(replica -> Boolean.TRUE.equals(replica.inSync()))
                                .count()
                        == 6);
        if (!west.isEmpty()) {
            startRegion(previous, "west", west, 2);
            Inspector.eventually("the standbys")
                    .untilAsserted(() -> run(previous, "mirror switch --to west --dry-run"));
        }
        AccessAdmin users = new AccessAdmin(inspector.client);
        users.create(Scope.ALL, "shop", SECRET, false);
        users.put(
                Scope.ALL,
                "shop",
                List.of(
                        AclEntry.allow("Topic:*", AclAction.PUB, AclAction.SUB),
                        AclEntry.allow("Group:*", AclAction.SUB)));

        try (MixedLoad load = new MixedLoad(
                inspector,
                PharosClient.builder(nameServers)
                        .credentials(new Credential("shop", SECRET))
                        .connect())) {
            load.addApacheClients(lab, nameServers, String.join(";", grpcEndpoints.subList(0, 3)), signing);
            for (String topic : WITH_SLOTS) {
                run(previous, "topic rebalance " + topic);
            }
            assertSlotsAndCatalog();
            boolean movesKeys = Soak.isRunning();
            for (String build : Soak.isRunning() ? List.of(next, previous, next) : List.of(next)) {
                List<String> restarted = new ArrayList<>();
                CommandHook hook = new CommandHook(directory);
                ChildJvm restart = launch(build, "restart --wait 3m --exec " + hook.command());
                KeyMove move = movesKeys ? new KeyMove(previous, load) : null;
                hook.serve(() -> !restart.isAlive(), (role, address) -> {
                    servers.get(address).switchTo(build);
                    restarted.add(address);
                    if (move != null && firstGroup.contains(address)) {
                        move.replicaUpgraded();
                    }
                });
                ClusterRestartTest.finish(restart);
                if (move != null) {
                    move.finish(build);
                    movesKeys = false;
                }
                assertThat(restarted).containsExactlyInAnyOrderElementsOf(servers.keySet());
                assertThat(run(build, "cluster").contains(System.getProperty("pharos.version") + "+"))
                        .isEqualTo(build.equals(next));
                LOG.info("cluster restarted sends=[{}] failures=[{}]", load.sends(), load.failures());
            }

            assertSlotsAndCatalog();
            if (!west.isEmpty()) {
                // The standbys must have everything too.
                run(next, "mirror switch --to west");
            }
            load.verify(Inspector.eventually("two masters")
                    .until(
                            () -> replicas()
                                    .filter(replica -> replica.role() == Replica.Role.MASTER)
                                    .map(Replica::address)
                                    .toList(),
                            masters -> masters.size() == GROUPS.size()));
            LOG.info("all messages delivered in order sends=[{}]", load.sends());
        }
    }

    /** The earlier release begins it just before the first group's master hands over. The ordered group lags until the upgrade ends. */
    private final class KeyMove {
        private static final int QUEUES = 11;

        private final String earlierBuild;
        private final MixedLoad load;
        private final List<ChildJvm> commands = new ArrayList<>();
        private int upgraded;
        private boolean hasSpannedHandover;

        KeyMove(String earlierBuild, MixedLoad load) {
            this.earlierBuild = earlierBuild;
            this.load = load;
        }

        void replicaUpgraded() throws IOException {
            if (++upgraded == firstGroup.size()) {
                hasSpannedHandover = isMoving();
            } else if (upgraded == firstGroup.size() - 1) {
                run(earlierBuild, "group pause apache");
                for (String topic : MOVING) {
                    load.expectMovedKeys(topic, QUEUES);
                    commands.add(launch(earlierBuild, resize(topic)));
                }
                Inspector.eventually("the move").until(this::isMoving);
            }
        }

        private static String resize(String topic) {
            return "topic update " + topic + " --queues " + QUEUES + " --yes";
        }

        /** Each step of a move settles by itself. Between two steps, the keys are gathered. */
        private boolean isMoving() {
            return Roster.read(inspector.client).brokers().stream()
                    .flatMap(broker -> broker.read(new GetSlots(MOVING.get(0)), GetSlots::decodeStatus).stream())
                    .anyMatch(status -> status.phase() != GetSlots.Phase.SETTLED
                            || !status.slots().isPlain());
        }

        /** The handover may have interrupted a command, so the operator repeats them. */
        void finish(String build) throws IOException {
            assertThat(hasSpannedHandover).as("keys moved during the handover").isTrue();
            Inspector.eventually("the commands").until(() -> commands.stream().noneMatch(ChildJvm::isAlive));
            for (String topic : MOVING) {
                run(build, resize(topic));
            }
            run(build, "group resume apache");
        }
    }

    private void assertSlotsAndCatalog() {
        Inspector.eventually("slots and catalog entries")
                .untilAsserted(() -> assertThat(Roster.read(inspector.client).brokers())
                        .hasSameSizeAs(GROUPS)
                        .allSatisfy(broker -> {
                            assertThat(new KeyMoves(inspector.client).withSlotsAt(broker))
                                    .containsAll(WITH_SLOTS);
                            assertThat(broker.read(new GetCatalogStatus(false, false), GetCatalogStatus.Status::decode)
                                            .digest())
                                    .isNotZero();
                        }));
    }

    private Stream<Replica> replicas() {
        return inspector.state().groups().stream().flatMap(group -> group.replicas().stream());
    }

    private static String nextClasspath() {
        String archive = System.getProperty("archive");
        return archive == null ? Lab.ownClasspath() : Lab.classpathOf(Path.of(archive));
    }

    /** Copies the jars to where every user can read them. */
    private String install(String name, String classpath) throws IOException {
        Path lib = Files.createDirectory(directory.resolve(name));
        List<String> jars = new ArrayList<>();
        for (String jar : classpath.split(File.pathSeparator, -1)) {
            jars.add(Files.copy(Path.of(jar), lib.resolve(Path.of(jar).getFileName()))
                    .toString());
        }
        return String.join(File.pathSeparator, jars);
    }

    private void startRegion(String build, String region, List<String> ownNameServers, int replicas) {
        List<String> controllers = addresses();
        String raftPeers = IntStream.range(0, 3)
                .mapToObj(id -> "n" + id + "-" + controllers.get(id))
                .collect(Collectors.joining(";"));
        for (int id = 0; id < 3; id++) {
            start(
                    build,
                    "nameserver",
                    ownNameServers.get(id),
                    "peers=" + nameServers,
                    "enableControllerInNamesrv=true",
                    "controllerDLegerPeers=" + raftPeers,
                    "controllerDLegerSelfId=n" + id,
                    "controllerRaftPortOffset=1");
        }
        for (String group : GROUPS) {
            for (String address : addresses().subList(0, replicas)) {
                if (region.equals("east") && group.equals(GROUPS.get(0))) {
                    firstGroup.add(address);
                }
                int grpcPort = TestPorts.reserve();
                grpcEndpoints.add(address.split(":", -1)[0] + ":" + grpcPort);
                start(
                        build,
                        "broker",
                        address,
                        "brokerName=" + group,
                        "namesrvAddr=" + nameServers,
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"admin\",\"password\":\"" + SECRET + "\"}",
                        "enableControllerMode=true",
                        "controllerAddr=" + String.join(";", controllers),
                        "mirrorRegion=" + region,
                        "mirrorStandby=" + region.equals("west"),
                        "haAllow=127.0.0.0/8",
                        "grpcServerPort=" + grpcPort,
                        "mappedFileSizeCommitLog=" + Cluster.SEGMENT_BYTES,
                        // A loaded machine must not cause a failover of its own.
                        "controllerHeartBeatTimeoutMills=20000",
                        "haMaxTimeSlaveNotCatchup=5000",
                        "slaveTimeout=30000");
            }
        }
    }

    private void start(String build, String command, String address, String... settings) {
        servers.put(
                address,
                new Server(
                        lab,
                        UNPRIVILEGED,
                        build,
                        command,
                        address,
                        directory.resolve(address.replace(':', '-')),
                        Stream.concat(SECURED.stream(), Stream.of(settings)).toList()));
    }

    private String run(String build, String line) throws IOException {
        return ClusterRestartTest.finish(launch(build, line));
    }

    private ChildJvm launch(String build, String line) throws IOException {
        Path credentials = Files.writeString(
                Files.createTempFile(directory, "admin", ".json"),
                "{\"credentials\":[{\"accessKey\":\"admin\",\"secretKey\":\"" + SECRET + "\"}]}");
        // The default timeout is too short for a loaded test machine.
        String options = " -n " + nameServers + " --credentials " + credentials + " --timeout 30s";
        return lab.pharos(List.of(), build, List.of((line + options).split(" ", -1)));
    }

    /** One on each of three hosts. */
    private static List<String> addresses() {
        return IntStream.range(11, 14)
                .mapToObj(host -> "127.0.0." + host + ":" + TestPorts.reserve())
                .toList();
    }
}
