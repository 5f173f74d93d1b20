package io.pharos.broker.state.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.storage.internal.feature.StoreSetup;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.store.internal.tier.Compression;
import io.pharos.testkit.TestPorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No component of a broker skips or misreads a record that a newer build has written. */
class UnknownKindTest {
    private static final byte UNKNOWN = 99;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics",
                "groups",
                "offsets",
                "retention",
                "tier",
                "pop",
                "modes",
                "lite",
                "timers",
                "transactions",
                "discarded",
                "users",
                "quotas"
            })
    void brokerStopsAtTheRecord(String component) throws Exception {
        BrokerConfig config = BrokerConfig.reader()
                .flags(Map.of(
                        "bindAddress", "127.0.0.1",
                        "listenPort", Integer.toString(TestPorts.reserve()),
                        "metricsPort", "-1",
                        "mappedFileSizeCommitLog", "1048576",
                        "maxHashSlotNum", "100",
                        "maxIndexNum", "400",
                        "storePathRootDir", folder.toString()))
                .build();
        Broker.start(config, Clock.system()).close();
        StoreSettings settings = StoreSetup.of(config);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 0, Clock.system(), (topic, queueId, next) -> {})) {
            store.appendState(StateRecord.of(component, recordOf(component), settings.storeHost()))
                    .get();
        }

        assertThatThrownBy(() -> Broker.start(config, Clock.system()).close())
                .hasMessageContainingAll("unknown kind", "upgrade this broker");
    }

    private static byte[] recordOf(String component) {
        byte[] change = {UNKNOWN, 0, 0, 0, 0};
        return switch (component) {
            case "pop", "lite" -> new byte[] {1, UNKNOWN};
            case "tier" -> {
                byte[] compressed = Compression.compress(change);
                yield ByteBuffer.allocate(9 + compressed.length)
                        .put((byte) 3)
                        .putLong(1)
                        .put(compressed)
                        .array();
            }
            default -> change;
        };
    }
}
