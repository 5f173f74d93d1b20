package io.pharos.app.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.StoredFiles;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a cluster whose broker has applied four commands without responding to them. Never regenerate the archive. */
@Tag(Tags.INTEGRATION)
class StoredUnfinishedChangesTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";
    private static final List<String> INTERRUPTED = List.of(
            "topic delete orders -y",
            "user delete former -y",
            "acl revoke shop Topic:revoked",
            "quota delete --topic kept");

    @Test
    void eachCommandFinishesOnce(@TempDir Path directory) throws Exception {
        StoredFiles.unzip("/formats/unfinished-stopped.zip", directory);
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a", SERVERS);
            assertThat(cluster.ok("acl list shop")).contains("Topic:orders");

            INTERRUPTED.forEach(cluster::ok);

            assertThat(cluster.ok("acl list shop")).contains("Topic:kept").doesNotContain("Topic:orders");
            INTERRUPTED.forEach(cluster::fails);
        }
    }
}
