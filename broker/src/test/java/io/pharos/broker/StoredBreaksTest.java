package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PullMessage;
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
        long written = Long.parseLong(Files.readString(directory.resolve("written-millis")));
        try (GroupRig group = new GroupRig(directory, false)) {
            group.setClockAhead(Duration.ofMillis(written - Clock.system().wallMillis()));
            Broker broker = group.start(0, SETTINGS);

            assertMovedTo(3, group.rig.ask(broker, pull("T", 5, generation)));
            assertMovedTo(0, group.rig.ask(broker, pull("U", 2, generation)));
            assertThat(BrokerRig.bodies(group.rig.ask(broker, pull("T", 3, generation))))
                    .containsExactly("new0", "new1", "new2", "new3");
        }
    }

    private static ContinuedPull pull(String topic, long offset, String generation) {
        return new ContinuedPull(BrokerRig.pull(topic, offset, 0), generation);
    }

    private static void assertMovedTo(long offset, Command response) {
        assertThat(response.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(response.ext()).nextOffset()).isEqualTo(offset);
    }
}
