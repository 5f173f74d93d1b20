package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the store of a killed broker with feature level 8. Never regenerate it.
 *
 * <p>Its topic has a time to live of a day and a retention of an hour, and keeps its messages for the group "consumers", which makes dead
 * letters. The messages "failed" and "short" live for ten minutes. The group sent the first back after eight minutes.
 */
class StoredLifetimesTest {
    @Test
    void messagesKeepTheirTimesAndTheirHold(@TempDir Path directory) throws Exception {
        try (LifetimeRig rig = new LifetimeRig(new GroupRig(directory, false))) {
            Path store = rig.group.directory(0);
            StoredFormatsTest.unzip("/formats/lifetimes-killed.zip", store);
            Duration toWritten = Duration.ofMillis(Long.parseLong(Files.readString(store.resolve("written-millis")))
                    - Clock.system().wallMillis());
            rig.after(toWritten.plusMinutes(11));
            rig.broker = rig.group.start(0, "maxHashSlotNum", "100", "maxIndexNum", "400");

            assertThat(rig.pull("%RETRY%consumers")).isEmpty();
            assertThat(rig.stored("%DLQ%consumers")).containsExactly("failed");

            rig.after(toWritten.plusHours(5));
            await().untilAsserted(() -> assertThat(rig.stored("T")).containsExactly("short", "default"));
            assertThat(rig.pull("T")).containsExactly("default");
        }
    }
}
