package io.pharos.app.admin.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.protocol.internal.storage.GetStorageStatus;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the replicas of two regions keep, although tiered storage has it or a topic is deleted. */
@Timeout(300)
@Tag(Tags.INTEGRATION)
class RegionRetentionTest {
    @TempDir
    private Path directory;

    private RegionRig rig;

    @BeforeEach
    void startNameServers() throws Exception {
        rig = new RegionRig(
                directory,
                "minInSyncReplicas=1",
                "tieredStoreUrl=file://" + directory.resolve("bucket"),
                "tieredWindowSeconds=1",
                "tieredLocalBytes=" + ReplicaRig.SEGMENT);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void tieredStorageDeletesNothingThatAPromotionOrARecoveryNeeds() throws Exception {
        rig.east.start(1);
        rig.west.start(1);
        rig.awaitReady("west");
        rig.ok("topic create orders --queues 1");
        rig.ok("topic create archive --queues 1");
        Messages.send(rig.master(rig.east), "archive", "old");
        await().until(() -> tier(rig.west).objects() == 1);
        Path archived;
        try (Stream<Path> packs = Files.list(directory.resolve("bucket/packs"))) {
            archived = packs.findFirst().orElseThrow();
        }
        rig.west.stop(1);
        rig.ok("topic delete archive --yes");
        await().until(() -> tier(rig.east).objects() == 0);
        List<String> unsent = rig.east.send(1, "lost", 4, ReplicaRig.SEGMENT / 2);
        await().until(() -> tier(rig.east).lagBytes() < ReplicaRig.SEGMENT / 2);
        rig.east.stopNameServers();
        rig.east.stop(1);
        rig.west.start(1);
        rig.eventually("mirror promote west --yes");

        assertThat(archived).exists();
        rig.west.stop(1);
        // Without a controller or a master to follow, this replica cannot save its tail yet.
        rig.east.launch(1);
        await().during(Duration.ofSeconds(1)).until(() -> Files.exists(rig.east.segment(1, 0)));
        rig.west.start(1);
        rig.east.startNameServers();
        rig.awaitReady("east");
        rig.ok("mirror recover broker-a --resend");
        rig.west.awaitMessagesEverywhere(unsent);

        // Deletions resume once a standby has them.
        rig.ok("topic delete archive --yes");
        await().until(() -> Files.notExists(archived));
    }

    @Test
    void slaveKeepsTheSegmentsThatNoStandbyHas() throws Exception {
        rig.start(rig.east);
        rig.west.start(1);
        rig.awaitReady("west");
        rig.ok("topic create orders --queues 1");
        rig.west.stop(1);
        rig.east.send(1, "unsent", 6, ReplicaRig.SEGMENT / 2);
        await().until(() -> tier(rig.east).lagBytes() < ReplicaRig.SEGMENT / 2);

        await().during(Duration.ofSeconds(3)).until(() -> Files.exists(rig.east.segment(2, 0)));
        rig.west.start(1);
        await().until(() -> Files.notExists(rig.east.segment(2, 0)));
    }

    private static StorageStatus.Tier tier(ReplicaRig region) {
        return region.broker(1)
                .read(new GetStorageStatus(null, 1), StorageStatus::decode)
                .tier();
    }
}
