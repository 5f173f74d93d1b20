package io.pharos.app.admin.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command's part in the way back. The module interop runs it with Apache RocketMQ itself. */
@Tag(Tags.INTEGRATION)
class GoBackTest {
    @Test
    void previewChangesNothingAndTheCommandCanBeRepeatedAndUndone(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient a = cluster.startBroker("a");
            BrokerClient b = cluster.startBroker("b");
            cluster.ok("topic create jobs -q 1");
            cluster.ok("topic create orders -q 1 --attribute message.type=FIFO");
            cluster.ok("topic rebalance orders");
            cluster.ok("group create billing");
            cluster.ok("group create canary --attribute lane.of=billing --attribute lane.percent=5");
            cluster.ok("topic create kept -q 1 --retention 900d");

            assertThat(cluster.expect(1, "go-back a --yes").out())
                    .contains("loss: the older messages of the topics kept");
            assertThat(cluster.ok("go-back a --dry-run --force"))
                    .contains(
                            "delete the lanes canary",
                            "end the slots of the topics orders",
                            "MIXED to the topics jobs, kept")
                    .contains(
                            "topics orders move without order",
                            "places the keys of the topics orders by another formula");
            assertThat(cluster.ok("fence list")).doesNotContain("go-back");
            assertThat(a.groups()).containsKey("canary");

            assertThat(cluster.ok("go-back a --yes --force")).contains("a is ready", "pharos fence lift a");
            assertThat(cluster.ok("go-back a --yes --force"))
                    .contains("a is ready")
                    .doesNotContain("step:");
            assertThat(b.groups()).doesNotContainKey("canary");
            assertThat(b.topics().get("jobs").attributes()).containsEntry("message.type", "MIXED");
            assertThat(a.topics().get("kept").attributes()).containsKeys("message.type", "reserve.time");

            assertThat(cluster.ok("go-back a --abort")).contains("stays with Pharos");
            assertThat(cluster.ok("fence list")).doesNotContain("go-back");
            assertThat(cluster.ok("go-back a --dry-run --force")).contains("step: fence a");

            cluster.ok("topic delete kept -y");
            assertThat(cluster.ok("go-back a --dry-run")).doesNotContain("loss:");
            cluster.ok("produce jobs later --delay 1h");
            assertThat(cluster.run("go-back a --dry-run --apache-version 4").out()
                            + cluster.run("go-back b --dry-run --apache-version 4")
                                    .out())
                    .contains("loss: the timed messages, because version 4");
            cluster.stopBroker("b");
            await().untilAsserted(() -> assertThat(
                            cluster.expect(1, "go-back a --dry-run").out())
                    .contains("loss: the cluster-wide changes", "start b first"));
        }
    }
}
