package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class DedupFailoverTest {
    private static final String[] ALONE = {"minInSyncReplicas", "1"};

    @TempDir
    Path folder;

    private GroupRig group;

    @AfterEach
    void stop() {
        group.close();
    }

    private Broker controlledMaster() throws Exception {
        group = new GroupRig(folder, true);
        Broker master = group.start(1, ALONE);
        await().until(() ->
                group.rig.ask(master, DeduplicationTest.topic("T", "1h")).code() == 0);
        return master;
    }

    private Command send(Broker broker, String id) throws Exception {
        return group.rig.send(broker, "T", id, "UNIQ_KEY\1" + id + "\2");
    }

    /** Returns the queue offset. */
    private long store(Broker broker, String id) {
        Command response = await().until(() -> send(broker, id), sent -> sent.code() == 0);
        return SendMessage.Answer.from(response.ext()).queueOffset();
    }

    private void elect(Broker broker, long id, boolean force) {
        await().until(() -> group.rig
                        .asking(group.controller(), new ElectMaster("b", id, force))
                        .get()
                        .code()
                == 0);
        await().until(() -> "master".equals(group.info(broker).get("pharosRole")));
    }

    @Test
    void nextMasterKnowsTheIdsThatItCopiedAndThatItFollowed() throws Exception {
        Broker first = controlledMaster();
        store(first, "copied");
        Broker second = group.start(2, ALONE);
        group.awaitSlaves(first, 1);
        store(first, "followed");

        assertThat(store(second, "followed")).as("relayed by the slave").isEqualTo(1);
        elect(second, 2, false);

        assertThat(List.of(store(second, "copied"), store(second, "followed"), store(second, "new")))
                .containsExactly(0L, 1L, 2L);
        elect(first, 1, false);
        assertThat(store(first, "new")).isEqualTo(2);
        assertThat(group.bodies(first)).containsExactly("copied", "followed", "new");
    }

    @Test
    void truncatedMessageIsNoOriginal() throws Exception {
        Broker first = controlledMaster();
        Broker second = group.start(2, ALONE);
        group.awaitSlaves(first, 1);
        store(first, "both");
        second.close();
        store(first, "lost");
        first.close();
        Broker forced = group.start(2, ALONE);
        elect(forced, 2, true);
        store(forced, "next");
        Broker former = group.start(1, ALONE);
        group.awaitSlaves(forced, 1);
        elect(former, 1, false);

        assertThat(List.of(store(former, "both"), store(former, "next"), store(former, "lost"), store(former, "lost")))
                .containsExactly(0L, 1L, 2L, 2L);
        assertThat(group.bodies(former)).containsExactly("both", "next", "lost");
    }

    @Test
    void repeatIsAcknowledgedOnlyOnceTheSlaveHasTheFirstMessage() throws Exception {
        group = new GroupRig(folder, false);
        Broker master = group.start(0, "brokerRole", "SYNC_MASTER", "inSyncReplicas", "2", "totalReplicas", "2");
        Broker slave = group.slave(1);
        group.awaitSlaves(master, 1);
        assertThat(group.rig.ask(master, DeduplicationTest.topic("T", "1h")).code())
                .isZero();
        store(master, "replicated");
        assertThat(send(slave, "replicated").code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        slave.close();
        group.awaitSlaves(master, 0);

        assertThat(send(master, "alone").code()).isEqualTo(ResponseCode.SLAVE_NOT_AVAILABLE);
        assertThat(send(master, "alone").code()).isEqualTo(ResponseCode.SLAVE_NOT_AVAILABLE);
        assertThat(send(master, "replicated").code()).isZero();
        group.slave(1);
        assertThat(store(master, "alone")).isEqualTo(1);
        assertThat(group.bodies(master)).containsExactly("replicated", "alone");
    }
}
