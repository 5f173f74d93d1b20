package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.replication.stream.PromotionRecord;
import io.pharos.testkit.ManualClock;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens the record that {@code pharos migrate} leaves on a former slave with id 1. Never regenerate the files. */
class StoredPromotionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"unfinished, ASYNC_MASTER, true", "finished, SYNC_MASTER, false"})
    void slaveStartsAsTheMaster(String name, String role, boolean unfinished) throws Exception {
        Path file =
                Files.createDirectories(directory.resolve("stored/replication")).resolve("promotion.gen-2");
        try (InputStream stored = getClass().getResourceAsStream("/formats/promotion-" + name + ".txt")) {
            Files.copy(stored, file);
        }
        LiveConfig config = slaveIn("stored");

        assertThat(new PromotionRecord(config).isUnfinished()).isEqualTo(unfinished);
        assertThat(config.get().get(BrokerKeys.BROKER_ROLE)).isEqualTo(role);
        assertThat(config.get().get(ReplicationKeys.BROKER_ID)).isZero();

        PromotionRecord written = new PromotionRecord(slaveIn("written"));
        written.record(role.equals("SYNC_MASTER"));
        if (!unfinished) {
            written.recordRegistration();
        }
        assertThat(directory.resolve("written/replication/promotion.gen-" + (unfinished ? 2 : 4)))
                .hasSameBinaryContentAs(file);
    }

    private LiveConfig slaveIn(String store) throws Exception {
        return new LiveConfig(
                BrokerRig.config(
                        directory.resolve(store), "brokerRole", "SLAVE", "brokerId", "1", "namesrvAddr", "127.0.0.1:1"),
                new ManualClock());
    }
}
