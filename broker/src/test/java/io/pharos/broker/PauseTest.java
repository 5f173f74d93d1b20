package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.GetResentLetters;
import io.pharos.protocol.internal.pause.GroupPause;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A paused group's requests, on a master and on its slave. */
class PauseTest {
    @TempDir
    Path folder;

    private static CreateGroup pause(String group, boolean paused) {
        return new CreateGroup(
                GroupConfig.of(group).withAttributes(Map.of("+" + GroupPause.ATTRIBUTE, Boolean.toString(paused))));
    }

    @Test
    @Tag(Tags.INTEGRATION)
    void pullsAndPopsWaitUntilTheGroupIsResumed() throws Exception {
        try (GroupRig group = new GroupRig(folder, false)) {
            BrokerRig rig = group.rig;
            Broker master = group.start(0);
            Broker slave = group.slave(1);
            group.sendUntilStored(master, "before");
            await().until(() -> group.bodies(slave).contains("before"));
            List<CompletableFuture<Command>> waiting = new ArrayList<>();
            for (Broker broker : List.of(master, slave)) {
                waiting.add(rig.asking(broker, AccessRig.pull("g", "T", 1, 110_000)));
                await().until(() -> GroupRig.page(broker, "/metrics").contains("pharos_held_pulls 1"));
            }

            assertThat(rig.ask(master, pause("TOOLS_CONSUMER", true)).remark()).contains("system group");
            assertThat(rig.ask(master, pause("g", true)).code()).isZero();
            waiting.add(rig.asking(master, AccessRig.pop("g", "T", 110_000)));
            group.sendUntilStored(master, "during");
            await().until(() -> group.bodies(slave).contains("during"));

            for (Broker broker : List.of(master, slave)) {
                for (long holdMillis : List.of(0L, 1L)) {
                    Command empty = rig.ask(broker, AccessRig.pull("g", "T", 0, holdMillis));
                    assertThat(empty.code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
                    assertThat(PullMessage.Answer.from(empty.ext()).nextOffset())
                            .isZero();
                }
            }
            // A slave that has read before it knew of the pause asks for another pull.
            if (waiting.get(1).isDone()) {
                assertThat(waiting.get(1).get().code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
                waiting.set(1, rig.asking(slave, AccessRig.pull("g", "T", 1, 110_000)));
            }
            assertThat(waiting).noneMatch(CompletableFuture::isDone);
            assertThat(group.info(master)).containsEntry(Build.GROUP_LEVEL_KEY, "6");
            assertThat(GroupRig.page(master, "/metrics"))
                    .containsPattern("pharos_group_paused.*consumer_group=\"g\".* 1");

            assertThat(rig.ask(master, pause("g", false)).code()).isZero();
            assertThat(waiting)
                    .allSatisfy(poll -> assertThat(BrokerRig.bodies(poll.get())).isNotEmpty());
        }
    }

    /** Never regenerate the archive. The group is paused. Of its dead letters a, b and c, the first and the last were resent. */
    @Test
    void storedPauseAndResentLettersStayInForce() throws Exception {
        StoredFormatsTest.unzip("/formats/paused-killed.zip", folder);
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker =
                    rig.broker(folder, "maxHashSlotNum", "100", "maxIndexNum", "400", "fileReservedTime", "876000");

            assertThat(rig.ask(broker, BrokerRig.pull("T", 0, 0)).remark()).isEqualTo("GROUP_PAUSED");
            assertThat(GetResentLetters.decodeOffsets(rig.ask(broker, new GetResentLetters("consumers", 0))
                            .body()))
                    .containsExactly(0L, 2L);
            assertThat(BrokerRig.bodies(rig.ask(broker, AccessRig.pull("audit", "%DLQ%consumers", 0, 0))))
                    .containsExactly("a", "b", "c");
        }
    }
}
