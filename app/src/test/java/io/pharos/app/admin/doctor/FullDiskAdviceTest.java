package io.pharos.app.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.store.file.DiskSpace;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class FullDiskAdviceTest {
    @Test
    void doctorWarnsOfDeletionAndThenAdvisesFreeingSpace(@TempDir Path directory) throws Exception {
        Path disk = Files.createDirectory(directory.resolve("a"));
        boolean isMounted = run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString());
        Prerequisites.require(isMounted, "a real disk that fills up", "no mount is allowed");
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker =
                    cluster.startBroker("a", "mappedFileSizeCommitLog=1048576", "diskSpaceCleanForciblyRatio=85");
            cluster.ok("topic create orders -q 1");
            for (int i = 0; i < 40; i++) {
                Messages.send(broker, "orders", 0, new byte[300_000]);
            }
            Map.of("slow", 0, "quick", 39).forEach((group, offset) -> {
                broker.putGroup(GroupConfig.of(group));
                broker.commit(group, "orders", 0, offset);
            });
            assertThat(cluster.run("doctor").out()).doesNotContain("unread_at_risk");

            int used = DiskSpace.system().of(disk).percent();
            cluster.ok("config set diskSpaceCleanForciblyRatio=" + (used + 3) + " --yes");
            await().untilAsserted(() -> assertThat(cluster.run("doctor").out())
                    .contains(
                            "[unread_at_risk] slow", "40 unread messages in topic orders will be deleted to free space")
                    .contains("'pharos config set cleanFileForciblyEnable=false'")
                    .doesNotContain("quick"));
            cluster.ok("config set cleanFileForciblyEnable=false --yes");
            assertThat(cluster.run("doctor").out()).doesNotContain("unread_at_risk");

            Files.write(
                    disk.resolve("ballast"),
                    new byte[(int) Files.getFileStore(disk).getUsableSpace() - (2 << 20)]);
            await().until(() -> new TopicRoutes(broker.client()).isWriteStopped(broker));

            assertThat(cluster.fails("doctor"))
                    .contains("cannot accept sends", "free space")
                    .doesNotContain("undrain");
        } finally {
            assertThat(run("umount", "--lazy", disk.toString())).isTrue();
        }
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }
}
