package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetTopicConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.declaration.RecordDeclaration;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker keeps what applications have declared. */
class DeclarationRecordTest {
    @TempDir
    Path folder;

    private static String topic(BrokerRig rig, Broker broker, String name) throws Exception {
        return UTF_8.decode(rig.ask(broker, new GetTopicConfig(name, null)).body())
                .toString();
    }

    @Test
    @Tag(Tags.INTEGRATION)
    void slavesGetATopicsRecordWithoutAHigherLevel() throws Exception {
        try (GroupRig group = new GroupRig(folder, false)) {
            BrokerRig rig = group.rig;
            Broker master = group.start(0);
            Broker early = group.slave(1);
            group.sendUntilStored(master, "m");
            rig.ask(master, new RecordDeclaration("T", "queues=8,+a=b"));
            rig.ask(master, new RecordDeclaration("T", "queues=4,+a=b"));
            Broker late = group.slave(2);

            for (Broker replica : new Broker[] {master, early, late}) {
                await().untilAsserted(() -> assertThat(topic(rig, replica, "T"))
                        .contains("\"pharosDeclared\":{\"values\":[\"queues=8\",\"queues=4\",\"+a=b\"]}"));
            }
            assertThat(group.info(master)).containsEntry(Build.GROUP_LEVEL_KEY, "1");
        }
    }

    @Test
    void recordIsBoundedAndNeedsAUserTopic() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker = rig.broker(folder);
            assertThat(rig.ask(broker, new RecordDeclaration("T", "a=1")).code())
                    .isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
            assertThat(rig.ask(broker, new RecordDeclaration("TBW102", "a=1")).remark())
                    .contains("system topic");
            rig.send(broker, "T", "m", "");
            assertThat(rig.ask(broker, new RecordDeclaration("T", "a".repeat(1024)))
                            .code())
                    .isEqualTo(ResponseCode.INVALID_PARAMETER);

            for (String letter : new String[] {"a", "b", "c"}) {
                rig.ask(broker, new RecordDeclaration("T", letter.repeat(500)));
            }
            assertThat(topic(rig, broker, "T")).contains("bbb", "ccc").doesNotContain("aaa");
        }
    }

    /** Never regenerate the archive. The topic "filed" has its record in the table's file, and the others only in the log. */
    @Test
    void storedRecordsAreKept() throws Exception {
        StoredFormatsTest.unzip("/formats/declared-killed.zip", folder);
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker =
                    rig.broker(folder, "maxHashSlotNum", "100", "maxIndexNum", "400", "fileReservedTime", "876000");

            for (String name : new String[] {"filed", "logged"}) {
                assertThat(topic(rig, broker, name))
                        .contains("\"pharosDeclared\":{\"values\":[\"queues=8\",\"+message.type=NORMAL\"]}");
            }
            assertThat(GroupConfig.decode(rig.ask(broker, new GetGroupConfig("billing"))
                                    .body())
                            .others())
                    .containsEntry(
                            "pharosDeclared",
                            "{\"declared\":{\"retryMaxTimes\":\"3\"},\"earlier\":{\"consumeMessageOrderly\":\"true\"}}");
        }
    }
}
