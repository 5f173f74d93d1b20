package io.pharos.app.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.OperatedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameServerJobsTest {
    @Test
    void doctorShowsARouteSnapshotThatFailsUntilItSucceeds(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            Path away = Files.move(cluster.nameServer(1).directory(), directory.resolve("away"));
            Path obstacle = Files.createFile(cluster.nameServer(1).directory());
            cluster.startBroker("a");

            await().untilAsserted(() ->
                    assertThat(cluster.fails("doctor")).contains("a background job fails: route snapshot"));

            Files.delete(obstacle);
            Files.createSymbolicLink(obstacle, away);
            await().untilAsserted(() -> cluster.ok("doctor"));
        }
    }
}
