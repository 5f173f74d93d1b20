package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operations/upgrade.md with real servers of the last release without feature levels. */
@Tag(Tags.CLUSTER)
@Tag(Tags.SOAK)
class RollingUpgradeTest {
    private static final String CURRENT = Lab.ownClasspath();
    private static final String KEY = "fileReservedTime";

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(RollingUpgradeTest.class);
    private final String routes = newAddress();
    private final String controller = newAddress();
    private final Inspector inspector = new Inspector(routes);
    private final List<Server> brokers = new ArrayList<>();
    private String previous;
    private Server nameServer;

    @BeforeEach
    void build() throws Exception {
        previous = PreviousBuild.WITHOUT_FEATURE_LEVELS.classpath();
    }

    @AfterEach
    void stop() {
        inspector.close();
        lab.close();
    }

    @Test
    void groupUpgradesUnderLoadGoesBackAndThenRefusesTheOldBuild() throws Exception {
        startNameServer(
                "enableControllerInNamesrv=true",
                "controllerDLegerPeers=n0-" + controller,
                "controllerDLegerSelfId=n0",
                "controllerRaftPortOffset=1");
        for (int i = 0; i < 3; i++) {
            startBroker(
                    "enableControllerMode=true",
                    "controllerAddr=" + controller,
                    "leaveRelaySeconds=0",
                    // A loaded machine must not cause a failover of its own.
                    "controllerHeartBeatTimeoutMills=20000",
                    "haMaxTimeSlaveNotCatchup=5000");
        }
        Server first = slaves().get(0);
        inspector.createTopic(Inspector.TOPIC);
        try (History history = new History(routes, List.of(History.Kind.PLAIN, History.Kind.TIMED))) {
            history.setFaulty(true);
            switchTo(first, CURRENT);
            mixedGroupFailsOverBothWays(first, history);
            goesBackBeforeANewFeatureIsUsed(first, history);

            nameServer.switchTo(CURRENT);
            Server master = master();
            slaves().forEach(slave -> switchTo(slave, CURRENT));
            switchTo(master, CURRENT);
            assertThat(group().featureLevel()).isEqualTo(1);
            Inspector.nowOrEventually("feature level 2")
                    .untilAsserted(() -> assertThat(run("config set --yes " + KEY + "=720"))
                            .contains("72 -> 720")
                            .doesNotContain("master only"));
            history.awaitMoreAcknowledged(20);
            history.halt();
            history.awaitAllConsumed();

            oldBuildIsRefused(slaves().get(0));
            inspector.assertEqualLogs(brokers);
            for (Server broker : brokers) {
                Inspector.eventually("the messages and the setting").untilAsserted(() -> {
                    history.check(inspector.messages(broker.address));
                    assertThat(setting(broker)).isEqualTo("720");
                });
            }
        }
    }

    /** The controller is of the old release too. */
    private void mixedGroupFailsOverBothWays(Server upgraded, History history) throws IOException {
        assertThatThrownBy(() -> set(upgraded, "1")).hasMessageContainingAll("feature level 2", "the master at");
        elect(upgraded);
        history.awaitMoreAcknowledged(20);
        assertThatThrownBy(() -> set(upgraded, "1"))
                .hasMessageContainingAll("needs feature level 2", "last reported level 1", "upgrade");
        assertThat(brokers).allSatisfy(broker -> assertThat(setting(broker)).isEqualTo("72"));
        assertThat(run("doctor")).contains("is too old", "cannot use the features of level " + Build.MAX_LEVEL);

        upgraded.process().kill();
        history.awaitProgress();
        upgraded.restart();
        assertThat(master()).isNotSameAs(upgraded);
    }

    private void goesBackBeforeANewFeatureIsUsed(Server upgraded, History history) {
        nameServer.switchTo(CURRENT);
        elect(upgraded);
        history.awaitMoreAcknowledged(20);
        switchTo(upgraded, previous);
        nameServer.switchTo(previous);
        elect(upgraded);
        history.awaitMoreAcknowledged(20);
    }

    private void oldBuildIsRefused(Server slave) throws IOException {
        slave.switchTo(previous);
        Inspector.eventually("the failed start").until(() -> !slave.process().isAlive());
        assertThat(output(slave.process())).contains("unknown format; upgrade this broker");

        slave.destroy();
        slave.restart();
        Inspector.eventually("the refusal")
                .untilAsserted(() -> assertThat(replica(slave).problem())
                        .contains("supports feature level 1, and the group uses level 2"));
        assertThatThrownBy(() -> admin().elect(
                                List.of(controller),
                                Inspector.GROUP,
                                replica(slave).id(),
                                true))
                .hasMessageContaining("upgrade that replica");
        assertThat(run("doctor")).contains(slave.address, "is too old", "is never elected");
        Inspector.nowOrEventually("the overview")
                .untilAsserted(() -> assertThat(run("cluster"))
                        .containsPattern(routes + " up 1 \\S+/" + Build.MAX_LEVEL)
                        .containsPattern(controller + " leader \\S+/" + Build.MAX_LEVEL)
                        .containsPattern("broker-a automatic .* 2 2\n")
                        .containsPattern("slave " + slave.address + " no .* unknown/1 "));
        switchTo(slave, CURRENT);
    }

    @Test
    @Tag(Tags.SOAK)
    void masterWithAFixedRoleWaitsForItsOldSlave() throws Exception {
        startNameServer();
        Server master = startBroker("brokerRole=ASYNC_MASTER");
        Server slave = startBroker("brokerRole=SLAVE", "brokerId=1");
        inspector.awaitHealthy(2);
        assertThat(run("config set --yes " + KEY + "=100")).contains("on the master only");

        master.switchTo(CURRENT);
        Inspector.eventually("the old slave's session")
                .until(() -> master.process().logged("slave connected") > 0);
        assertThatThrownBy(() -> set(master, "720")).hasMessageContaining("slave 1 at " + slave.address);
        inspector.createTopic(Inspector.TOPIC);
        Inspector.eventually("the topic")
                .until(() -> inspector.broker(slave.address).topics().containsKey(Inspector.TOPIC));

        slave.switchTo(CURRENT);
        Inspector.eventually("the update").until(() -> {
            set(master, "720");
            return true;
        });
        Inspector.eventually("the setting").until(() -> setting(slave).equals("720"));
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }

    private void startNameServer(String... settings) {
        nameServer =
                new Server(lab, List.of(), previous, "nameserver", routes, directory.resolve("n"), List.of(settings));
    }

    private Server startBroker(String... settings) {
        List<String> all = Stream.concat(
                        Stream.of(
                                "brokerName=" + Inspector.GROUP,
                                "namesrvAddr=" + routes,
                                "mappedFileSizeCommitLog=1048576",
                                "timerPrecisionMs=100"),
                        Stream.of(settings))
                .toList();
        Server broker = new Server(
                lab, List.of(), previous, "broker", newAddress(), directory.resolve("b" + brokers.size()), all);
        brokers.add(broker);
        return broker;
    }

    private void switchTo(Server broker, String build) {
        broker.switchTo(build);
        inspector.awaitHealthy(brokers.size());
    }

    private Server master() {
        String address = inspector.awaitHealthy(brokers.size());
        return brokers.stream()
                .filter(broker -> broker.address.equals(address))
                .findFirst()
                .orElseThrow();
    }

    private List<Server> slaves() {
        Server master = master();
        return brokers.stream().filter(broker -> !broker.equals(master)).toList();
    }

    private ControllerAdmin admin() {
        return new ControllerAdmin(inspector.client);
    }

    private void elect(Server target) {
        Inspector.eventually("the election").until(() -> {
            admin().elect(List.of(controller), Inspector.GROUP, replica(target).id(), false);
            return master().equals(target);
        });
    }

    private BrokerGroup group() {
        return inspector.state().groups().get(0);
    }

    /** The newest one at its address. */
    private Replica replica(Server broker) {
        return group().replicas().stream()
                .filter(replica -> replica.address().equals(broker.address))
                .reduce((older, newer) -> newer)
                .orElseThrow();
    }

    private void set(Server broker, String value) {
        inspector.broker(broker.address).updateConfig(Map.of(KEY, value));
    }

    private String setting(Server broker) {
        return inspector.broker(broker.address).config().values().get(KEY);
    }

    private String run(String command) throws IOException {
        ChildJvm child = lab.pharos((command + " --timeout=30s -n " + routes).split(" ", -1));
        Inspector.eventually(command).until(() -> !child.isAlive());
        return output(child);
    }

    private static String output(ChildJvm child) throws IOException {
        return (Files.readString(child.directory().resolve("output.log"))
                        + Files.readString(child.directory().resolve("errors.log")))
                .replaceAll(" +", " ");
    }
}
