package io.pharos.app.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.StoredFiles;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the stores of two groups with catalogs. Never regenerate the archive. After b had stopped, a deleted a user and a topic and
 * set a quota, which its snapshot has. Its other changes are only in its log, because it was killed. It also has a run-time
 * {@code namesrvAddr}, which replaced another value than this cluster's.
 */
@Tag(Tags.INTEGRATION)
class StoredCatalogTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";

    @Test
    void groupCatchesUpWithAStoredCatalog(@TempDir Path directory) throws Exception {
        StoredFiles.unzip("/formats/catalog-killed.zip", directory);
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient b = cluster.startBroker("b", SERVERS);
            assertThat(b.topics()).containsKey("gone");
            assertThat(cluster.ok("user list")).contains("former");

            BrokerClient a = cluster.startBroker("a", SERVERS);

            assertThat(a.config().values()).containsEntry("namesrvAddr", cluster.addresses());
            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(b.topics()).containsKeys("orders", "late").doesNotContainKey("gone");
                assertThat(b.groups().get("billing").retryMaxTimes()).isEqualTo(3);
                assertThat(b.config().number("fileReservedTime")).isEqualTo(720);
                assertThat(cluster.ok("user list --broker b")).contains("clerk").doesNotContain("former");
                assertThat(cluster.ok("quota list --broker b")).contains("orders");
            });
            cluster.ok("acl check clerk Pub Topic:orders --broker b");
        }
    }

    /** Never regenerate this archive either. It has the name server too, and b was removed before a purged the topic orders. */
    @Test
    void removedGroupRepeatsAStoredPurge(@TempDir Path directory) throws Exception {
        StoredFiles.unzip("/formats/catalog-purged.zip", directory);
        Files.move(directory.resolve("ns0"), directory.resolve("nameserver1"));
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient a = cluster.startBroker("a", SERVERS);
            cluster.launchBroker("b", SERVERS);
            await().ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(cluster.ok("undrain b --dry-run")).contains("purge topic orders"));

            cluster.ok("undrain b");
            BrokerClient b = Roster.read(a.client()).broker("b");
            assertThat(Messages.read(b, "orders", 0)).isEmpty();
            assertThat(Messages.read(b, "kept", 0)).hasSize(1);
        }
    }
}
