package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.ContinuedPull;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a killed broker's store with breaks. Never regenerate it. A consumer has read five messages of T and two of U, in the
 * generation that the archive names. The broker then lost T's last two messages, and stored four others; the snapshot has that
 * break. In the log after it, U was deleted and got three new messages.
 */
class StoredBreaksTest {
    private static final String[] SETTINGS = {"maxHashSlotNum", "100", "maxIndexNum", "400"};

    @Test
    void consumerOfAnEarlierGenerationContinuesAtTheBreak(@TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/breaks-killed.zip", directory);
        String generation = Files.readString(directory.resolve("generation"));
        try (GroupRig group = new GroupRig(directory, false)) {
            Broker broker = startAtItsTime(group, directory);

            assertMovedTo(3, group.rig.ask(broker, pull("T", 5, generation)));
            assertMovedTo(0, group.rig.ask(broker, pull("U", 2, generation)));
            assertThat(BrokerRig.bodies(group.rig.ask(broker, pull("T", 3, generation))))
                    .containsExactly("new0", "new1", "new2", "new3");
        }
    }

    /** Never regenerate the archive. Its broker stopped cleanly with two messages, and its snapshot has the offset file's stamp. */
    @Test
    void startFromTheCopyOfAStoppedBrokerIsABreak(@TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/stamp-stopped.zip", directory);
        String storeId = Files.readString(directory.resolve("broker0/store-id"));
        try (GroupRig group = new GroupRig(directory, false)) {
            Broker broker = startAtItsTime(group, directory);
            for (int i = 0; i < 8; i++) {
                group.sendUntilStored(broker, "new" + i);
            }

            assertMovedTo(2, group.rig.ask(broker, AccessRig.pull("g", "T", 7, 0)));
            assertThat(directory.resolve("broker0/store-id")).hasContent(storeId);
        }
    }

    /**
     * Never regenerate the archive. The snapshot has the starts of two groups after T's first message, and of one after the second.
     * In the log after it, one of the two forgets T, and U is deleted with two messages and gets five new ones.
     */
    @Test
    void startsOfGroupsAndEndsOfDeletedQueuesKeepTheirMeaning(@TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/starts-killed.zip", directory);
        try (GroupRig group = new GroupRig(directory, false)) {
            Broker broker = startAtItsTime(group, directory);

            assertThat(startOf(group, broker, "first")).isEqualTo("1");
            assertThat(startOf(group, broker, "second")).isEqualTo("2");
            assertThat(startOf(group, broker, "forgotten")).isNull();
            assertMovedTo(0, group.rig.ask(broker, AccessRig.pull("stale", "U", 2, 0)));
            assertThat(BrokerRig.bodies(group.rig.ask(broker, AccessRig.pull("later", "U", 3, 0))))
                    .containsExactly("new3", "new4");
        }
    }

    private static String startOf(GroupRig group, Broker broker, String name) throws Exception {
        return group.rig
                .ask(broker, new QueryConsumerOffset(name, "T", 0, false))
                .ext()
                .get(QueryConsumerOffset.ADDED_QUEUE_OFFSET);
    }

    private static Broker startAtItsTime(GroupRig group, Path directory) throws Exception {
        long written = Long.parseLong(Files.readString(directory.resolve("written-millis")));
        group.setClockAhead(Duration.ofMillis(written - Clock.system().wallMillis()));
        return group.start(0, SETTINGS);
    }

    private static ContinuedPull pull(String topic, long offset, String generation) {
        return new ContinuedPull(BrokerRig.pull(topic, offset, 0), generation);
    }

    private static void assertMovedTo(long offset, Command response) {
        assertThat(response.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(response.ext()).nextOffset()).isEqualTo(offset);
    }
}
