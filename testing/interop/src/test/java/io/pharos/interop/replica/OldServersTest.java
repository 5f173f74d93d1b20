package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.client.PharosClient;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real servers of Pharos 1.4.0 beside those of this build. Each is refused once, keeps its data, and serves after its upgrade. */
@Tag(Tags.INTEGRATION)
class OldServersTest {
    private static final String REFUSAL = Pattern.quote(Build.refusalOf(""));

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(OldServersTest.class);
    private final String oldRoutes = newAddress();
    private final String newRoutes = newAddress();
    private final Inspector oldCluster = new Inspector(oldRoutes);
    private final Inspector newCluster = new Inspector(newRoutes);
    private String old;

    @BeforeEach
    void build() throws Exception {
        old = PreviousBuild.RELEASE_1_4_0.classpath();
    }

    @AfterEach
    void stop() {
        oldCluster.close();
        newCluster.close();
        lab.close();
    }

    @Test
    void oldNameServerAndMasterAreRefusedAndThenUpgradedInPlace() throws Exception {
        String both = oldRoutes + ";" + newRoutes;
        Server oldNameServer = start(old, "nameserver", oldRoutes, "peers=" + both, "peerPollIntervalMillis=200");
        Server newNameServer =
                start(Lab.ownClasspath(), "nameserver", newRoutes, "peers=" + both, "peerPollIntervalMillis=200");
        Server oldMaster = startBroker(old, Inspector.GROUP, both);
        awaitRefusal(oldMaster, "broker " + oldMaster.address);
        awaitRefusal(newNameServer, "broker " + oldMaster.address);
        awaitRefusal(newNameServer, "name server " + oldRoutes);
        Inspector.eventually("the refused poll")
                .until(() -> oldNameServer.process().logged("before 1.5; upgrade every server to Pharos 1.5") == 1);

        send(oldRoutes, "kept");
        Inspector.eventually("the stored roster")
                .until(() -> filesOf(oldNameServer).keySet().stream().anyMatch(name -> name.startsWith("brokers")));
        Server newMaster = startBroker(Lab.ownClasspath(), "broker-b", both);
        awaitRefusal(newMaster, "name server " + oldRoutes);
        Inspector.eventually("the new master's route")
                .until(() -> groupsIn(newCluster).contains("broker-b"));

        assertThat(groupsIn(newCluster)).containsExactly("broker-b");
        assertThat(filesOf(oldNameServer).values()).noneMatch(text -> text.contains("broker-b"));
        assertThat(oldMaster.process().logged(REFUSAL)).isEqualTo(1);
        assertThat(newMaster.process().logged(REFUSAL)).isEqualTo(1);
        assertThat(newNameServer.process().logged(REFUSAL)).isEqualTo(2);

        oldNameServer.switchTo(Lab.ownClasspath());
        oldMaster.switchTo(Lab.ownClasspath());
        for (Inspector cluster : List.of(oldCluster, newCluster)) {
            Inspector.eventually("the old master's route")
                    .until(() -> oldMaster.address.equals(cluster.routedMaster()));
            Inspector.eventually("both groups").until(() -> groupsIn(cluster).size() == 2);
        }
        assertThat(receive(newRoutes)).containsExactly("kept");
    }

    /** Pharos 1.5 accepts both releases, so its name server lets them meet. */
    @Test
    void replicasOfBothReleasesDoNotFollowEachOther() throws Exception {
        String routes = newAddress();
        start(PreviousBuild.LAST_RELEASE.classpath(), "nameserver", routes);
        Server oldMaster = startBroker(old, "a", routes);
        Server newMaster = startBroker(Lab.ownClasspath(), "b", routes);
        Server newSlave = startBroker(Lab.ownClasspath(), "a", routes, "brokerRole=SLAVE", "brokerId=1");
        Server oldSlave = startBroker(old, "b", routes, "brokerRole=SLAVE", "brokerId=1");

        awaitRefusal(newSlave, "broker " + oldMaster.address);
        awaitRefusal(oldSlave, "broker " + oldSlave.address);

        for (Server slave : List.of(newSlave, oldSlave)) {
            assertThat(slave.process().logged(REFUSAL)).isEqualTo(1);
            assertThat(slave.process().logged("following the master")).isZero();
        }
        for (Server master : List.of(newMaster, oldMaster)) {
            assertThat(master.directory.resolve("replication/slaves")).doesNotExist();
        }
    }

    @Test
    void controllersAndReplicasOfBothReleasesRefuseEachOther() {
        String oldController = newAddress();
        String newController = newAddress();
        startController(old, oldRoutes, oldController);
        startController(Lab.ownClasspath(), newRoutes, newController);
        Server newReplica = startReplica(Lab.ownClasspath(), newRoutes, oldController);
        Server oldReplica = startReplica(old, oldRoutes, newController);

        awaitRefusal(newReplica, "controller " + oldController);
        awaitRefusal(oldReplica, "broker " + oldReplica.address);

        for (Server replica : List.of(newReplica, oldReplica)) {
            assertThat(replica.process().logged(REFUSAL)).isEqualTo(1);
            assertThat(replica.process().logged("master epoch changed")).isZero();
        }
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }

    private Server start(String build, String command, String address, String... settings) {
        return new Server(
                lab,
                List.of(),
                build,
                command,
                address,
                directory.resolve(address.replace(':', '-')),
                List.of(settings));
    }

    private Server startBroker(String build, String name, String nameServers, String... settings) {
        Stream<String> common =
                Stream.of("brokerName=" + name, "namesrvAddr=" + nameServers, "mappedFileSizeCommitLog=1048576");
        return start(
                build,
                "broker",
                newAddress(),
                Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
    }

    private void startController(String build, String nameServer, String controller) {
        start(
                build,
                "nameserver",
                nameServer,
                "enableControllerInNamesrv=true",
                "controllerDLegerPeers=n0-" + controller,
                "controllerDLegerSelfId=n0",
                "controllerRaftPortOffset=1");
    }

    private Server startReplica(String build, String nameServer, String controller) {
        return startBroker(build, "a", nameServer, "enableControllerMode=true", "controllerAddr=" + controller);
    }

    private static void awaitRefusal(Server logger, String refused) {
        Inspector.eventually("the refusal of " + refused + " in the log of " + logger.address)
                .until(() -> logger.process().logged(Pattern.quote(Build.refusalOf(refused))) > 0);
    }

    private static List<String> groupsIn(Inspector cluster) {
        return cluster.state().groups().stream().map(BrokerGroup::name).toList();
    }

    /** The content of each file in a server's directory, by its name. */
    private static Map<String, String> filesOf(Server server) throws IOException {
        Map<String, String> contents = new HashMap<>();
        try (Stream<Path> files = Files.list(server.directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file.getFileName().toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    private void send(String nameServer, String body) {
        ChildJvm command = lab.pharos(List.of(), old, List.of("produce", Inspector.TOPIC, body, "-n", nameServer));
        Inspector.eventually("the old command").until(() -> !command.isAlive());
        assertThat(command.exitCode()).isZero();
    }

    private static List<String> receive(String nameServer) {
        try (PharosClient client = PharosClient.connect(nameServer)) {
            return client.consumer("g").subscribe(Inspector.TOPIC).startPolling().poll(Duration.ofMinutes(1)).stream()
                    .map(ReceivedMessage::text)
                    .toList();
        }
    }
}
