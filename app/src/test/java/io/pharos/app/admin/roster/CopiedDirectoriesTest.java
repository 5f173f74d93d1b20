package io.pharos.app.admin.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.Directories;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Somebody copies a directory of production to a staging cluster, or clones a machine. */
@Tag(Tags.INTEGRATION)
class CopiedDirectoriesTest {
    @TempDir
    Path directory;

    private OperatedCluster production;
    private BrokerClient original;
    private final String port = "listenPort=" + TestPorts.reserve();

    @BeforeEach
    void start() throws Exception {
        production = new OperatedCluster(directory.resolve("production"), 2);
        original = production.startBroker("a", port);
        production.ok("topic create orders -q 1");
        Messages.send(original, "orders", "kept");
    }

    @AfterEach
    void stop() {
        production.close();
    }

    private void copy(String from, String to) throws IOException {
        Directories.copy(directory.resolve(from), directory.resolve(to));
    }

    private void copyBroker(String to) throws Exception {
        production.stopBroker("a");
        copy("production/a", to);
        production.startBroker("a", port);
    }

    @Test
    void copiedBrokerReachesOnlyTheNameServersOfItsOwnFile() throws Exception {
        String replaced = production.nameServer(2).address() + ";"
                + production.nameServer(1).address();
        original.updateConfig(Map.of("namesrvAddr", replaced));
        copyBroker("staging/a");

        try (OperatedCluster staging = new OperatedCluster(directory.resolve("staging"), 1)) {
            assertThat(staging.startBroker("a").config().values()).containsEntry("namesrvAddr", staging.addresses());
            assertThat(original.config().values()).containsEntry("namesrvAddr", replaced);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "clone"})
    void refusedCopyStaysRefusedIfItBootsFirstAfterAPowerCut(String name) throws Exception {
        copyBroker("production/copy");
        int copyPort = TestPorts.reserve();
        String[] settings = {"brokerName=" + name, "listenPort=" + copyPort};
        production.launchBroker("copy", settings);
        Path mark = directory.resolve("production/copy/refused-copy");
        await().ignoreExceptions().until(() -> Files.readString(mark).equals(name + " 127.0.0.1:" + copyPort + "\n"));

        List.of("copy", "a").forEach(production::stopBroker);
        production.restartNameServer(1, List.of());
        production.restartNameServer(2, List.of());
        production.launchBroker("copy", settings);
        await().until(() -> !Roster.read(original.client()).clones().isEmpty());

        assertThat(production.startBroker("a", port).ref().address())
                .isEqualTo(original.ref().address());
        assertThat(Roster.read(original.client()).registered()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void groupMovesToNewAddressesAndANewNameServerInAnyOrder(boolean isSlaveFirst) throws Exception {
        String[] slave = {"brokerName=a", "brokerId=1", "brokerRole=SLAVE"};
        production.startBroker("slave", slave);
        for (String name : List.of("a", "slave")) {
            await().until(() -> Files.exists(directory.resolve("production/" + name + "/last-cluster")));
            production.stopBroker(name);
            copy("production/" + name, "moved/" + name);
        }

        try (OperatedCluster moved = new OperatedCluster(directory.resolve("moved"), 1)) {
            for (String name : isSlaveFirst ? List.of("slave", "a") : List.of("a", "slave")) {
                moved.startBroker(name, name.equals("a") ? new String[0] : slave);
            }
            assertThat(Roster.read(moved.newClient()).clones()).isEmpty();
            assertThat(moved.ok("consume orders --from earliest --count 1")).contains("kept");
        }
    }

    @Test
    void copiedNameServerLeadsNoChangeToProduction() throws Exception {
        production.nameServer(1).stop();
        copy("production/nameserver1", "staging/nameserver1");

        try (OperatedCluster staging = new OperatedCluster(directory.resolve("staging"), 1)) {
            assertThat(staging.fails("topic purge orders -y")).contains("only from their saved routes");
        }
        assertThat(Messages.read(original, "orders", 0)).hasSize(1);
    }
}
