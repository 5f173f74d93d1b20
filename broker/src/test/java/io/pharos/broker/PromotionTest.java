package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.migration.GetMigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus;
import io.pharos.protocol.internal.migration.MigrationStatus.Stage;
import io.pharos.protocol.internal.migration.TakeOverGroup;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The stored role of a slave that has replaced its Apache RocketMQ master. The module interop has the switch itself.
 */
@Tag(Tags.INTEGRATION)
class PromotionTest {
    @TempDir
    private Path folder;

    private GroupRig group;

    @BeforeEach
    void start() throws Exception {
        group = new GroupRig(folder, false);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private void store(String record) throws IOException {
        GenerationalFile.sealed(group.directory(1).resolve("replication/promotion"), 2, FileOps.system())
                .write(record.getBytes(UTF_8));
    }

    private Stage stage(Broker broker) throws Exception {
        return MigrationStatus.decode(
                        group.rig.ask(broker, new GetMigrationStatus()).body())
                .stage();
    }

    @Test
    void unfinishedPromotionIsReportedUntilItIsFinished() throws Exception {
        store("1 SYNC_MASTER false\n");
        Broker promoted = group.slave(1);
        assertThat(stage(promoted)).isEqualTo(Stage.PROMOTED);
        assertThat(group.problem(promoted)).contains("run 'pharos migrate' again");

        assertThat(group.rig.ask(promoted, new TakeOverGroup(true)).code()).isZero();
        promoted.close();

        Broker master = group.slave(1);
        assertThat(stage(master)).isEqualTo(Stage.MASTER);
        Broker slave = group.slave(2);
        group.awaitSlaves(master, 1);
        assertThat(group.send(master, "copied").code()).isZero();
        group.awaitCaughtUp(master, slave);
        assertThat(group.bodies(slave)).containsExactly("copied");
    }

    @Test
    void anotherRoleInTheFileEndsThePromotionForGood() throws Exception {
        store("1 ASYNC_MASTER true\n");
        group.slave(1, "brokerId", "5").close();

        Broker slave = group.slave(1);

        assertThat(stage(slave)).isEqualTo(Stage.NOT_FOLLOWING);
        assertThat(group.send(slave, "refused").code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void migratedMasterDoesNotStartWhileAnotherMasterServes() throws Exception {
        store("1 ASYNC_MASTER true\n");
        Broker serving = group.start(0);
        Broker witness = group.slave(2);
        group.awaitSlaves(serving, 1);

        assertThatThrownBy(() -> group.slave(1)).hasMessageContainingAll("serves the group now", "empty directory");

        witness.close();
        serving.close();
        assertThat(stage(group.slave(1))).isEqualTo(Stage.MASTER);
    }

    @Test
    void roleSurvivesTheCorruptionOfItsNewestFile() throws Exception {
        store("1 ASYNC_MASTER false\n");
        try (Broker promoted = group.slave(1)) {
            assertThat(group.rig.ask(promoted, new TakeOverGroup(true)).code()).isZero();
        }
        Path newest = group.directory(1).resolve("replication/promotion.gen-3");
        Files.writeString(newest, Files.readString(newest).replace("true", "trie"));

        assertThat(stage(group.slave(1))).isEqualTo(Stage.MASTER);
    }

    @Test
    void recordOfANewerBuildFailsStartup() throws Exception {
        store("1 ASYNC_MASTER true more\n");

        assertThatThrownBy(() -> group.slave(1)).hasMessageContaining("upgrade this broker");
    }

    @Test
    void slaveOfAPharosMasterDoesNotTakeOver() throws Exception {
        Broker master = group.start(0);
        Broker slave = group.slave(1);
        group.awaitSlaves(master, 1);

        Command response = group.rig.ask(slave, new TakeOverGroup(true));

        assertThat(response.code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(response.remark()).contains("cannot take over");
        assertThat(group.send(slave, "refused").code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }
}
