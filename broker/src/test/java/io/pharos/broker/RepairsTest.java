package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.group.DropDeadLetters;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.PurgeTopic;
import io.pharos.protocol.internal.group.SkipMessage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operators' repairs of messages that only tiered storage has, and in a stored directory. */
class RepairsTest {
    private static final String GROUP = "consumers";
    private static final String LETTERS = "%DLQ%" + GROUP;

    @TempDir
    Path folder;

    @Test
    void tieredMessagesCanBeSkippedDroppedAndPurged() throws Exception {
        try (TierRig rig = new TierRig(folder, false)) {
            Broker broker = rig.start(0, "tieredBackup", "true");
            for (String body : List.of("a", "b", "c")) {
                rig.send(broker, body);
            }
            rig.ok(broker, new CreateGroup(GroupConfig.of(GROUP)));
            rig.ok(broker, new UpdateConsumerOffset(GROUP, "T", 0, 0));
            rig.evict(broker);

            rig.ok(broker, new SkipMessage(GROUP, "T", 0, 0, false));
            rig.ok(broker, new SkipMessage(GROUP, "T", 0, 1, false));
            rig.evict(broker);
            rig.ok(broker, new DropDeadLetters(GROUP, 0, List.of(0L)));
            rig.ok(broker, new PurgeTopic("T", PurgeTopic.ALL, false, List.of(2L)));
            long end = rig.fillSegment(broker);
            await().until(() -> rig.hasBackupAfter(end));
            broker.close();
            rig.restore(1, true);
            Broker restored = rig.start(1, "tieredBackup", "true");

            assertThat(BrokerRig.bodies(rig.ask(restored, BrokerRig.pull(LETTERS, 0, 0))))
                    .containsExactly("b");
            assertThat(lag(rig.ok(restored, new GetGroupLag(GROUP, "T"))).get(0))
                    .isEqualTo(new GetGroupLag.Queue("T", 0, GetGroupLag.State.OWED, 2, 3, 2, 1, 0));
        }
    }

    /** Never regenerate the archive. Of the dead letters a, b and c, the first two were dropped; the second after the last snapshot. */
    @Test
    void storedDropsStayInForce() throws Exception {
        StoredFormatsTest.unzip("/formats/dropped-killed.zip", folder);
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker =
                    rig.broker(folder, "maxHashSlotNum", "100", "maxIndexNum", "400", "fileReservedTime", "876000");

            assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull(LETTERS, 0, 0))))
                    .containsExactly("c");
            assertThat(lag(rig.ask(broker, new GetGroupLag("other", LETTERS)))
                            .get(0)
                            .unconsumed())
                    .isEqualTo(1);
        }
    }

    private static List<GetGroupLag.Queue> lag(Command response) {
        return GetGroupLag.decodeQueues(response.body());
    }
}
