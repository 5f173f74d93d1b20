package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.retention.tier.Restore;
import io.pharos.protocol.internal.storage.VerifyTier;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tiered storage is unreachable while the log grows and the master is killed. */
record TierOutage() implements Fault {
    @Override
    public boolean isPossible(Cluster cluster) {
        return cluster.bucket().isPresent();
    }

    @Override
    public void run(Scene scene) throws IOException {
        Cluster cluster = scene.cluster();
        Path bucket = cluster.bucket().orElseThrow();
        Path away = Files.move(bucket, bucket.resolveSibling("unreachable"));
        // A file in its place, so that nothing creates the directory again.
        Files.createFile(bucket);
        long end = cluster.logEnd(scene.master());
        scene.traffic().sendBallast(50);
        scene.master().broker().process().kill();
        scene.traffic().awaitService();
        for (Cluster.Machine survivor : cluster.without(scene.master())) {
            assertThat(cluster.logStart(survivor))
                    .as("log start of %s", survivor)
                    .isLessThanOrEqualTo(end);
        }
        Files.delete(bucket);
        Files.move(away, bucket);
        scene.master().broker().restart();
    }

    /** Asserts that the replicas have deleted the start of their logs, and agree on objects that are all intact. */
    static void assertTierIsIntact(Cluster cluster) {
        Inspector.eventually("equal and intact tiers").untilAsserted(() -> {
            List<VerifyTier.Answer> answers = cluster.machines.stream()
                    .map(machine -> cluster.client(machine).read(new VerifyTier(true), VerifyTier.Answer::decode))
                    .toList();
            assertThat(answers).containsOnly(answers.get(0));
            assertThat(answers.get(0).objects()).isPositive();
            assertThat(answers.get(0))
                    .extracting(VerifyTier.Answer::missing, VerifyTier.Answer::corrupt, VerifyTier.Answer::strays)
                    .containsOnly(0L);
            assertThat(cluster.machines).allMatch(machine -> cluster.logStart(machine) > 0);
        });
    }

    /** Restores the newest backup into a new directory below {@code parent}. The group stays the tier's owner. */
    static void assertBackupIsComplete(Cluster cluster, Path parent) {
        String url = "file://" + cluster.bucket().orElseThrow();
        // The master may replace the backup while it is read.
        Inspector.nowOrEventually("a complete backup").untilAsserted(() -> {
            try (ObjectStore objects = ObjectStores.openExisting(url, S3Settings.DEFAULTS)) {
                Restore.Result restored = Restore.run(objects, Files.createTempDirectory(parent, "restored"), false);

                assertThat(restored.warnings()).isEmpty();
                assertThat(restored.packs()).isPositive();
                assertThat(restored.settings().lines()).contains(History.DELAY_LEVELS);
            }
        });
    }

    @Override
    public String toString() {
        return "TIER_OUTAGE";
    }
}
