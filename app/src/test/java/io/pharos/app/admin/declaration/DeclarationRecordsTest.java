package io.pharos.app.admin.declaration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.declaration.GroupDeclarer;
import io.pharos.admin.internal.declaration.TopicHistory;
import io.pharos.admin.internal.group.GroupRecord;
import io.pharos.admin.internal.topic.TopicRecords;
import io.pharos.app.Cli;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands keep and copy the records of applications' declarations, and do not show them. */
@Tag(Tags.INTEGRATION)
class DeclarationRecordsTest {
    @Test
    void commandsTreatRecordsAsNoSettings(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1);
                PharosAdmin admin = PharosAdmin.builder(cluster.addresses())
                        .requestTimeout(Duration.ofMinutes(1))
                        .connect()) {
            BrokerClient first = cluster.startBroker("a");
            cluster.ok("topic create orders");
            cluster.ok("group create billing");
            TopicHistory.read(admin.access(), "orders").record(8, Map.of());
            GroupDeclarer canary = new GroupDeclarer(
                    admin.access(), "canary", 3, false, Map.of("lane.of", "billing", "lane.match", "环境=灰"));
            canary.apply();

            Cli.Result export = cluster.run("export -o json");
            assertThat(export.out() + export.err()).contains("canary").doesNotContain(GroupRecord.MEMBER);
            Path file = Files.writeString(directory.resolve("cluster.yaml"), export.out());
            assertThat(cluster.ok("apply -f " + file)).contains("No changes.");
            Files.writeString(file, export.out().replaceFirst("(\"maxRetries\" ?: ?)3", "$17"));
            cluster.ok("apply -y -f " + file);

            BrokerClient added = cluster.startBroker("b");
            cluster.ok("broker add b");
            assertThat(TopicRecords.read(added, "orders").values()).containsExactly("queues=8");
            assertThat(GroupRecord.of(added.groups().get("canary")))
                    .isNotNull()
                    .isEqualTo(GroupRecord.of(first.groups().get("canary")));
            canary.apply();
            assertThat(added.groups().get("canary").retryMaxTimes()).isEqualTo(7);
            for (String view : new String[] {"group describe canary", "topic describe orders"}) {
                assertThat(cluster.ok(view) + cluster.ok(view + " -o json")).doesNotContain(GroupRecord.MEMBER);
            }
            assertThat(cluster.run("doctor").out()).doesNotContain(GroupRecord.MEMBER, "differ");
        }
    }
}
