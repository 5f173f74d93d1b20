package io.pharos.app.admin.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.StoredFiles;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the directory of a stopped standby at feature level 4. Never regenerate it.
 *
 * <p>It was a replica in the region east when west was promoted. It has saved a tail of 11 messages, and has followed west
 * since.
 */
@Tag(Tags.INTEGRATION)
class StoredMirrorTest {
    @Test
    void standbyKnowsTheActiveRegionAndKeepsItsTail(@TempDir Path directory) throws Exception {
        try (RegionRig rig = new RegionRig(directory, "tieredStoreUrl=file://" + directory.resolve("bucket"))) {
            StoredFiles.unzip("/formats/standby-stopped.zip", rig.east.directory(1));
            rig.east.start(1);

            assertThat(rig.east.info(1, "pharosGroupFeatureLevel")).isEqualTo("4");
            await().untilAsserted(
                            () -> assertThat(rig.ok("mirror status")).contains("broker-a west 1 -", "east standby"));
            assertThat(rig.ok("mirror recover broker-a"))
                    .contains("events 3", "late 1", "orders 7", "lost3", "undecided");
        }
    }
}
