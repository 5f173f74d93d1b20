package io.pharos.interop.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.CommandRunner;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** This build's commands against servers of Pharos 1.4.0. */
@Tag(Tags.INTEGRATION)
class RefusedCommandsTest {
    private static final List<String> CHANGES = List.of(
            "topic create orders",
            "topic delete kept --yes",
            "group create billing",
            "config set maxMessageSize=1000000 --yes",
            "fence set a --reason test --yes",
            "drain a --yes --force",
            "restart --force --exec true");

    private final Lab lab = new Lab(RefusedCommandsTest.class);
    private final String nameServer = "127.0.0.1:" + TestPorts.reserve();
    private final CommandRunner current = new CommandRunner(lab, Lab.ownClasspath(), nameServer);
    private CommandRunner old;
    private Broker broker;

    @AfterEach
    void stop() {
        lab.close();
    }

    private void start(PreviousBuild nameServerBuild) throws Exception {
        String classpath = PreviousBuild.RELEASE_1_4_0.classpath();
        lab.pharos(
                List.of(),
                nameServerBuild.classpath(),
                List.of("nameserver", "--listen", nameServer, "--data", ".", "--set", "metricsPort=0"));
        broker = lab.broker(BrokerSpec.master("a", nameServer).as(Broker.Kind.PHAROS), classpath);
        old = new CommandRunner(lab, classpath, nameServer);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> run(old, "topic create kept").exitCode() == 0);
    }

    private static CommandRunner.Result run(CommandRunner build, String line) {
        return build.run(List.of((line + " --timeout 1m").split(" ", -1)));
    }

    private List<String> state() {
        return List.of("topic list", "group list", "fence list", "config get").stream()
                .map(query -> run(old, query).out())
                .toList();
    }

    private void assertChangesAreRefusedFor(String server) {
        List<String> before = state();
        for (String change : CHANGES) {
            CommandRunner.Result result = run(current, change);

            assertThat(result.exitCode()).as(change).isEqualTo(1);
            assertThat((result.out() + result.err()).lines())
                    .as(change)
                    .singleElement()
                    .asString()
                    .endsWith(Build.refusalOf(server));
        }
        assertThat(state()).isEqualTo(before).anyMatch(table -> table.contains("kept"));
    }

    private void assertViewsName(String... servers) {
        CommandRunner.Result cluster = run(current, "cluster");
        CommandRunner.Result doctor = run(current, "doctor");

        assertThat(List.of(cluster.exitCode(), doctor.exitCode())).containsOnly(1);
        assertThat(cluster.out()).contains("1.4.0");
        assertThat(doctor.out().lines()).hasSize(2 * servers.length).contains("  Remedy: " + Build.upgradePath());
        for (String server : servers) {
            assertThat(cluster.err()).contains(Build.refusalOf(server));
            assertThat(doctor.out()).contains("[old_release] " + server);
        }
    }

    @Test
    void oldClusterIsRefusedAndNamed() throws Exception {
        start(PreviousBuild.RELEASE_1_4_0);

        assertChangesAreRefusedFor("name server " + nameServer);
        assertViewsName("name server " + nameServer, "broker " + broker.address());
    }

    @Test
    void oldBrokerUnderASupportedNameServerIsRefusedAndNamed() throws Exception {
        start(PreviousBuild.LAST_RELEASE);

        assertChangesAreRefusedFor("broker " + broker.address());
        assertViewsName("broker " + broker.address());
    }
}
