package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.protocol.extension.SetFence;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers know each other only by name, and one machine returns under its name with another address, as a pod does. */
@Tag(Tags.INTEGRATION)
class HostNamesTest {
    @TempDir
    private Path directory;

    private final Lab lab = new Lab(HostNamesTest.class);
    private final int routes = TestPorts.reserve();
    private final int controller = TestPorts.reserve();
    private final int broker = TestPorts.reserve();
    private final Map<String, String> hosts = new TreeMap<>(Map.of("one.test", "127.0.0.21", "two.test", "127.0.0.22"));

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void machineThatReturnsWithAnotherAddressIsFound() throws Exception {
        writeHosts();
        start("one.test");
        List<ChildJvm> second = start("two.test");
        try (Inspector inspector = Inspector.withShortTimeout(hosts.get("one.test") + ":" + routes)) {
            awaitWhole(inspector);

            second.forEach(ChildJvm::kill);
            hosts.put("two.test", "127.0.0.23");
            writeHosts();
            start("two.test");
            awaitWhole(inspector);
        }
        // Two controllers have a leader only if Ratis has found the new address.
        // They lose it for a moment whenever one of them stalls.
        Inspector.nowOrEventually("an election").untilAsserted(this::elect);
    }

    private void elect() throws IOException {
        ChildJvm command = pharos(List.of("broker", "elect", Inspector.GROUP, "--timeout", "30s", "-n", both(routes)));
        Inspector.eventually("the command").until(() -> !command.isAlive());
        assertThat(command.exitCode())
                .as(Files.readString(command.directory().resolve("errors.log")))
                .isZero();
    }

    /** This JVM does not know the names, so it uses the IP addresses. */
    private void awaitWhole(Inspector inspector) {
        Inspector.eventually("both machines").untilAsserted(() -> {
            for (String ip : hosts.values()) {
                assertThat(new ControllerAdmin(inspector.client).voters(List.of(ip + ":" + controller)))
                        .allMatch(ControllerAdmin.Voter::isHealthy);
                assertThat(inspector
                                .client
                                .read(ip + ":" + routes, new GetBrokerClusterInfo(), ClusterInfo::decode)
                                .brokers()
                                .get(Inspector.GROUP)
                                .addresses()
                                .values())
                        .containsExactlyInAnyOrder("one.test:" + broker, "two.test:" + broker);
                assertThat(inspector.broker(ip + ":" + broker).runtime().stats().values())
                        .containsEntry("pharosSyncStateSet", "1,2")
                        .doesNotContainKey("pharosReplicationProblem");
            }
            String reason = "seen at " + hosts.get("two.test");
            inspector.client.call(
                    hosts.get("two.test") + ":" + routes, new SetFence(null, Inspector.GROUP, null, reason, null));
            assertThat(new FenceAdmin(inspector.client)
                            .list(inspector.client.nameServers())
                            .value())
                    .anyMatch(fence -> fence.reason().equals(reason));
        });
    }

    private List<ChildJvm> start(String host) {
        return List.of(
                server(
                        "nameserver",
                        host,
                        routes,
                        "peers=" + both(routes),
                        "peerPollIntervalMillis=200",
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=one-one.test:" + controller + ";two-two.test:" + controller,
                        "controllerDLegerSelfId=" + host.replace(".test", ""),
                        "controllerRaftPortOffset=1"),
                server(
                        "broker",
                        host,
                        broker,
                        "brokerName=" + Inspector.GROUP,
                        "brokerIP1=" + host,
                        "namesrvAddr=" + both(routes),
                        "enableControllerMode=true",
                        "controllerAddr=" + both(controller),
                        "controllerHeartBeatTimeoutMills=20000",
                        "haMaxTimeSlaveNotCatchup=5000",
                        "mappedFileSizeCommitLog=" + Cluster.SEGMENT_BYTES));
    }

    private ChildJvm server(String command, String host, int port, String... settings) {
        List<String> arguments = new ArrayList<>(
                List.of(command, "--data", directory.resolve(command + host).toString()));
        Stream.concat(
                        Stream.of("bindAddress=" + hosts.get(host), "listenPort=" + port, "metricsPort=-1"),
                        Stream.of(settings))
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return pharos(arguments);
    }

    private ChildJvm pharos(List<String> arguments) {
        return lab.pharos(
                List.of("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + directory.resolve("hosts")), arguments);
    }

    private static String both(int port) {
        return "one.test:" + port + ";two.test:" + port;
    }

    private void writeHosts() throws IOException {
        Path partial = Files.write(
                directory.resolve("hosts.partial"),
                hosts.entrySet().stream()
                        .map(host -> host.getValue() + " " + host.getKey())
                        .toList());
        Files.move(partial, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
}
