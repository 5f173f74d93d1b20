package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.extension.FindWaitingMessages;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.Command;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces on a slave, after a restart and after retention. */
class TraceTest {
    @TempDir
    Path folder;

    private static List<String> kinds(Command response) {
        assertThat(response.code()).as(response.remark()).isZero();
        return TraceEvent.decode(response.body()).stream()
                .map(event -> event.kind().text())
                .toList();
    }

    @Test
    void slaveKnowsWhatItsMasterKnows() throws Exception {
        try (GroupRig group = new GroupRig(folder, false)) {
            Broker master = group.start(0);
            Broker slave = group.slave(1);
            group.rig.send(master, "T", "x", "UNIQ_KEY\1timed\2TIMER_DELAY_SEC\001600\2");
            group.rig.send(master, "T", "x", "UNIQ_KEY\1plain\2");
            group.rig.ask(master, new CreateGroup(GroupConfig.of("workers")));
            group.rig.ask(master, new UpdateConsumerOffset("workers", "T", 0, 1));

            await().untilAsserted(() -> {
                assertThat(kinds(group.rig.ask(slave, new TraceMessage("T", "timed", true))))
                        .containsExactly("sent", "waiting", "waiting");
                assertThat(kinds(group.rig.ask(slave, new TraceMessage("T", "plain", true))))
                        .containsExactly("sent", "stored", "passed");
            });
        }
    }

    /** Readers sort by time, which does not separate the events of one millisecond. */
    @Test
    void pastEventsOfAllGroupsAreInTheOrderOfTheLog() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.send("twice");
            long offset = rig.records(DeferredRig.TOPIC).getFirst().physicalOffset();
            for (String group : List.of("c", "a", "b")) {
                rig.ask(new CreateGroup(GroupConfig.of(group)));
                rig.ask(new UpdateConsumerOffset(group, DeferredRig.TOPIC, 0, 1));
                rig.ask(new SendBack(offset, group, group.equals("a") ? -1 : 18, null, null, false, 16));
            }
            rig.send("twice");

            await().untilAsserted(() -> assertThat(
                            TraceEvent.decode(rig.ask(new TraceMessage(DeferredRig.TOPIC, "twice", true))
                                    .body()))
                    .filteredOn(event -> event.millis() != TraceEvent.NOW)
                    .map(event -> (event.kind().text() + " " + event.group()).strip())
                    .containsExactly("sent", "stored", "retried c", "dead a", "retried b", "sent", "stored"));
        }
    }

    @Test
    void timerIsFoundAfterRetentionHasDeletedItsRecord() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.send("timed", "KEYS=k", "TIMER_DELAY_SEC=3600");
            for (int i = 0; i < 4; i++) {
                assertThat(rig.ask(new SendMessage(
                                        SendMessage.Form.SHORT,
                                        "p",
                                        DeferredRig.TOPIC,
                                        "",
                                        1,
                                        0,
                                        0,
                                        1,
                                        0,
                                        "",
                                        0,
                                        false,
                                        null,
                                        false,
                                        ByteBuffer.allocate(600_000)))
                                .code())
                        .isZero();
            }
            rig.restart(() -> Files.deleteIfExists(folder.resolve("commitlog/00000000000000000000")));

            assertThat(kinds(rig.ask(new TraceMessage(DeferredRig.TOPIC, "timed", true))))
                    .containsExactly("sent", "waiting", "waiting");
            assertThat(MessagingFixture.records(rig.ask(new FindWaitingMessages(DeferredRig.TOPIC, "k", false))
                            .body()))
                    .extracting(MessagingFixture::body)
                    .containsExactly("timed");
        }
    }

    @Test
    void brokerWithoutAKeyIndexSaysSo() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder, "messageIndexEnable", "false")) {
            rig.send("a");

            assertThat(rig.ask(new TraceMessage(DeferredRig.TOPIC, "a", true)).remark())
                    .contains("messageIndexEnable=true");
        }
    }
}
