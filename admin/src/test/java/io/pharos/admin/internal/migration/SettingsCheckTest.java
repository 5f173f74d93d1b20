package io.pharos.admin.internal.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.storage.StorageSettings;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison of the storage settings of a master and its successor. */
class SettingsCheckTest {
    private static KeyValues config(String key, String value) {
        return new KeyValues("broker", new TreeMap<>(Map.of("brokerPermission", "6", key, value)));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            fileReservedTime,        720,                72,   1
            fileReservedTime,        48,                 72,   0
            cleanFileForciblyEnable, false,              true, 1
            messageStorePlugIn,      TieredMessageStore, '',   1
            messageStorePlugIn,      '',                 '',   0
            """)
    void migrationReportsLosses(String key, String apache, String pharos, int losses) {
        Findings findings = new Findings();
        new SettingsCheck(config(key, apache), config(key, pharos)).run(findings);
        assertThat(findings.losses()).hasSize(losses);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            fileReservedTime,        720,         72
            cleanFileForciblyEnable, false,       true
            maxMessageSize,          8388608,     4194304
            timerMaxDelaySec,        2592000,     259200
            tieredStoreUrl,          s3://pharos, off
            tieredStoreUrl,          s3://pharos, ''
            tieredBackup,            true,        false
            """)
    void onlyTheWeakerValueIsHarmful(String key, String stronger, String weaker) {
        assertThat(new StorageSettings(config(key, stronger), config(key, weaker)).harmfulDifferences())
                .containsExactly(key + "=" + weaker + " instead of " + stronger);
        assertThat(new StorageSettings(config(key, weaker), config(key, stronger)).harmfulDifferences())
                .isEmpty();
    }
}
