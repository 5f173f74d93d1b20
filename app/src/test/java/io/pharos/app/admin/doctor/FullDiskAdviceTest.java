package io.pharos.app.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class FullDiskAdviceTest {
    @Test
    void doctorAdvisesFreeingSpaceAndNoUndrain(@TempDir Path directory) throws Exception {
        Path disk = Files.createDirectory(directory.resolve("a"));
        boolean isMounted = run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString());
        Prerequisites.require(isMounted, "a real disk that fills up", "no mount is allowed");
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker =
                    cluster.startBroker("a", "diskSpaceCleanForciblyRatio=35", "diskSpaceWarningLevelRatio=40");

            Files.write(disk.resolve("ballast"), new byte[16 << 20]);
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
