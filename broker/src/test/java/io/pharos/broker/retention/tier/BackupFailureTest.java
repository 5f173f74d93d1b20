package io.pharos.broker.retention.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads continue after a backup or a restore has gone wrong. */
class BackupFailureTest {
    @TempDir
    Path folder;

    private FaultyObjects bucket;
    private TierNode master;

    @BeforeEach
    void start() throws IOException {
        bucket = new FaultyObjects(ObjectStores.open("file://" + folder.resolve("bucket"), S3Settings.DEFAULTS));
        master = new TierNode(folder.resolve("master"), bucket, new ManualClock(), "b", Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() {
        master.close();
    }

    @Test
    void messagesAreUploadedWhileEveryBackupFails() throws IOException {
        long end = 0;
        for (int i = 0; i < 3; i++) {
            end = master.send("T", 0, "m" + i).endOffset();
            bucket.arm("put backups", 0, FaultyObjects.Fault.FAIL_BEFORE);
            master.work();
            assertThat(master.catalog().uploadedTo()).isGreaterThanOrEqualTo(end);
            assertThat(master.catalog().backups()).isEmpty();
            assertThat(master.tier.status().problem()).contains("connection reset");
        }

        master.work();
        assertThat(master.tier.status().problem()).isEmpty();
        assertThat(Restore.run(bucket, folder.resolve("drill"), false).logOffset())
                .isGreaterThanOrEqualTo(end);
    }

    /** Follows docs/cluster/backup.md. */
    @Test
    void groupTakesTheTierBackAfterARestoreWithoutDrill() throws IOException {
        master.send("T", 0, "before");
        master.work();
        Restore.run(bucket, folder.resolve("mistake"), true);
        long end = master.send("T", 0, "after").endOffset();
        master.work();
        assertUploadsResumeWithThePrintedOwner(end);
    }

    /** Follows docs/cluster/tiered-storage.md. */
    @Test
    void lostOwnerCanBeWrittenAgain() throws IOException {
        master.send("T", 0, "before");
        master.work();
        bucket.delete("owner");
        long end = master.send("T", 0, "after").endOffset();
        master.work();
        assertUploadsResumeWithThePrintedOwner(end);
    }

    private void assertUploadsResumeWithThePrintedOwner(long end) throws IOException {
        assertThat(master.catalog().uploadedTo()).isLessThan(end);
        String problem = master.tier.status().problem();
        String lines = problem.substring(problem.lastIndexOf('[') + 1, problem.lastIndexOf(']'));
        bucket.put("owner", (lines.replace(", ", "\n") + "\n").getBytes(UTF_8));
        master.work();
        assertThat(master.tier.status().problem()).isEmpty();
        assertThat(master.catalog().uploadedTo()).isGreaterThanOrEqualTo(end);
    }

    @Test
    void deepVerificationPassesWhileBackupsAreReplaced() throws IOException {
        for (int i = 0; i < 5; i++) {
            master.send("T", 0, "m" + i);
            master.work();
        }
        String oldest = master.catalog().backups().get(0).key();
        bucket.responses = bytes -> {
            bucket.responses = same -> same;
            while (master.catalog().backups().get(0).key().equals(oldest)) {
                master.send("T", 0, "later");
                master.work();
            }
            return bytes;
        };

        TierVerification verification = master.tier.verify(true);

        assertThat(bucket.head(oldest)).isEmpty();
        assertThat(List.of(verification.missing(), verification.corrupt(), verification.strays()))
                .allMatch(List::isEmpty);
    }

    @Test
    void errorOfAnUploadShowsInTheStatus() {
        master.send("T", 0, "m");
        bucket.arm("put packs", 0, FaultyObjects.Fault.KILL_BEFORE);

        assertThatThrownBy(master::work).isInstanceOf(Error.class);

        assertThat(master.tier.status().problem()).contains("Killed");
        assertThat(master.tier.status().uploadFailures()).isOne();
        master.work();
        assertThat(master.tier.status().problem()).isEmpty();
    }
}
