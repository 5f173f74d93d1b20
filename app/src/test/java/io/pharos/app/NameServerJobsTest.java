package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameServerJobsTest {
    @Test
    void doctorShowsARouteSnapshotThatFailsUntilItSucceeds(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            Path away = Files.move(directory.resolve("ns0"), directory.resolve("away"));
            Path obstacle = Files.createFile(directory.resolve("ns0"));
            cluster.startBroker("a");

            await().untilAsserted(() ->
                    assertThat(cluster.fails("doctor")).contains("a background job fails: route snapshot"));

            Files.delete(obstacle);
            Files.createSymbolicLink(obstacle, away);
            await().untilAsserted(() -> cluster.ok("doctor"));
        }
    }
}
