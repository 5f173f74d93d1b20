package io.pharos.app.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.Subscription;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code doctor} and partial failures. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class FaultyClusterTest {
    private OperatedCluster cluster;
    private BrokerClient broker;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 2);
        broker = cluster.startBroker("broker-a");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void doctorFindsEachFault() throws Exception {
        assertThat(cluster.ok("doctor")).startsWith("No problems");
        cluster.ok("topic create orders");
        cluster.ok("fence set broker-a -y");
        cluster.join(broker, "twins", "same", "CLUSTERING", Subscription.toTags("orders", "*", 1));
        cluster.join(broker, "twins", "same", "CLUSTERING", Subscription.toTags("orders", "*", 1));
        cluster.join(broker, "mixed", "one", "CLUSTERING", Subscription.toTags("orders", "paid", 1));
        cluster.join(broker, "mixed", "two", "CLUSTERING", Subscription.toTags("orders", "open", 1));
        cluster.startBroker("lonely", "namesrvAddr=" + cluster.nameServer(1).address(), "brokerPermission=4");
        cluster.registerUnreachableBroker("ghost");
        await().untilAsserted(() -> assertThat(cluster.fails("doctor"))
                .contains(
                        "[stop_write] broker-a: fenced",
                        "pharos undrain broker-a",
                        "[stop_write] lonely: is read-only",
                        "[duplicate_client_id] twins",
                        "[mixed_subscriptions] mixed",
                        "[name_servers_disagree] " + cluster.nameServer(2).address(),
                        "[unreachable] ghost",
                        "brokerIP1")
                .doesNotContain("[mixed_subscriptions] twins"));
    }

    @Test
    void deadBrokerWithoutAControllerIsNamed() throws Exception {
        cluster.startBroker("broker-b");
        cluster.stopBroker("broker-b");

        await().untilAsserted(() -> assertThat(cluster.fails("doctor")).contains("[group_down] broker-b"));
        assertThat(cluster.expect(0, "restart --dry-run").err()).contains("broker-b would not be restarted");
        // It succeeds if both groups had begun to exchange their catalogs, which CatalogTest waits for.
        assertThat(cluster.run("topic create orders --ordered").out()).contains("broker-b");
        for (String command : List.of(
                "group list",
                "topic describe orders",
                "topic describe absent",
                "topic list",
                "user list",
                "user update nobody --disable",
                "quota list",
                "storage status",
                "transaction list",
                "config get brokerName",
                "message trace orders --key k",
                "topic purge orders -y")) {
            assertThat(cluster.fails(command)).as(command).contains("broker-b has no registered replica");
        }
        assertThat(cluster.run("topic create orders -b broker-a").err()).isEmpty();
        assertThat(cluster.fails("export")).contains("broker-b has no registered replica");
    }

    @Test
    void undrainLiftsAFenceWithoutChangingASetting(@TempDir Path store) throws Exception {
        cluster.startBroker("fenced", "storePathRootDir=" + store);
        cluster.ok("fence set fenced -y");

        cluster.ok("undrain fenced");

        assertThat(cluster.ok("fence list")).doesNotContain("fenced");
        assertThat(store.resolve("config")).isDirectoryNotContaining("glob:**/live*");
    }

    @Test
    void unreachableBrokerMakesResultsPartial() throws Exception {
        cluster.registerUnreachableBroker("ghost");
        assertThat(cluster.fails("topic create orders")).contains("broker-a ok created", "ghost FAILED");
        assertThat(cluster.fails("group create billing -o json")).startsWith("{\"ok\":false,");
        assertThat(cluster.fails("group describe billing")).contains("lag unknown");
        assertThat(cluster.fails("cluster")).contains("rw Pharos", "FAILED - -");
        assertThat(cluster.fails("message find orders --key k"))
                .contains("ghost failed")
                .doesNotContain("no matching");
        assertThat(cluster.fails("topic describe other")).doesNotContain("does not exist");
    }

    @Test
    void changeMustNameOneOfSeveralClusters() throws Exception {
        cluster.startBroker("broker-x", "brokerClusterName=other");
        assertThat(cluster.expect(2, "topic create orders").err()).contains("--cluster");
        assertThat(cluster.ok("topic create orders -c other"))
                .contains("broker-x")
                .doesNotContain("broker-a");
    }
}
