package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.message.MessageRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens a killed broker's store with its tiered storage. Never regenerate it. The message at offset 0 has expired, the next one is
 * only in the tier, and the last one is in both.
 */
class StoredTierTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void catalogPacksAndBackupsKeepOpening(boolean restored, @TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/tier-killed.zip", directory);
        long written = Long.parseLong(Files.readString(directory.resolve("written-millis")));
        try (TierRig rig = new TierRig(directory, false)) {
            rig.group.setClockAhead(Duration.ofMillis(written - Clock.system().wallMillis()));
            if (restored) {
                assertThat(rig.restore(1, false).warnings()).isEmpty();
            }
            Broker broker = rig.start(restored ? 1 : 0);

            assertThat(GetMinOffset.Answer.from(
                                    rig.ok(broker, new GetMinOffset("T", 0)).ext())
                            .offset())
                    .isEqualTo(1);
            assertThat(rig.group.offset(broker, "g")).isEqualTo(2);
            assertThat(BrokerRig.bodies(rig.ok(broker, BrokerRig.pull("T", 1, 0))))
                    .containsExactly("old");
            List<MessageRecord> keyed = MessagingFixture.records(
                    rig.ok(broker, new QueryMessage("T", "k", 32, 0, Long.MAX_VALUE, null, null, false))
                            .body());
            assertThat(keyed).map(MessagingFixture::body).containsExactly("old", "recent");
            assertThat(BrokerRig.bodies(
                            rig.ok(broker, new ViewMessageById("T", keyed.get(0).physicalOffset()))))
                    .containsExactly("old");
        }
    }

    /** A stopped broker whose catalog knows the packs that lack a queue, and whose backups have sequence numbers and ids. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gapsAndDeduplicationIdsKeepOpening(boolean restored, @TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/tier-ids-stopped.zip", directory);
        long written = Long.parseLong(Files.readString(directory.resolve("written-millis")));
        try (TierRig rig = new TierRig(directory, false)) {
            rig.group.setClockAhead(Duration.ofMillis(written - Clock.system().wallMillis()));
            if (restored) {
                assertThat(rig.restore(1, false).warnings()).isEmpty();
            }
            Broker broker = rig.start(restored ? 1 : 0);

            for (String body : List.of("first", "second", "new")) {
                rig.send(broker, body);
            }

            assertThat(rig.group.bodies(broker)).containsExactly("first", "second", "new");
        }
    }

    /** Only the bucket of a lost broker, whose backups have the file {@code .settings}. */
    @Test
    void backupSettingsKeepOpening(@TempDir Path directory) throws Exception {
        StoredFormatsTest.unzip("/formats/tier-settings.zip", directory);
        long written = Long.parseLong(Files.readString(directory.resolve("written-millis")));
        try (TierRig rig = new TierRig(directory, false)) {
            rig.group.setClockAhead(Duration.ofMillis(written - Clock.system().wallMillis()));

            assertThat(rig.restore(1, true).settings().lines())
                    .containsExactly("fileReservedTime=720", "messageDelayLevel=1s 1h");
            Broker broker = rig.start(1);

            assertThat(StandardCharsets.UTF_8
                            .decode(rig.ok(broker, new GetBrokerConfig()).body())
                            .toString()
                            .lines())
                    .contains("fileReservedTime=720");
            assertThat(rig.group.bodies(broker)).containsExactly("old");
        }
    }
}
