package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.ResponseCode;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ServerKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the reference allows for a number, a broker can work with. */
class ExtremeSettingsTest {
    private static final Pattern RANGE = Pattern.compile("a whole number from (?<smallest>\\S+) to (?<largest>\\S+)");

    /** They are no quantities, and others may have them. */
    private static final Set<ConfigKey<?>> PORTS = Set.of(ServerKeys.LISTEN_PORT, ServerKeys.METRICS_PORT);

    @TempDir
    private Path folder;

    @Test
    void aBrokerAnswersWithEachNumberAtItsSmallest() throws Exception {
        answersWith(all("smallest"));
    }

    @Test
    void aBrokerAnswersWithEachNumberAtItsLargest(@TempDir Path bucket) throws Exception {
        List<String> settings = all("largest");
        // Those that another one bounds.
        settings.addAll(List.of("probeAfterMillis", "3599000", "maxHashSlotNum", "1"));
        settings.addAll(List.of("tieredStoreUrl", bucket.toUri().toString()));
        answersWith(settings);
    }

    private List<String> all(String end) throws Exception {
        List<String> settings = new ArrayList<>();
        for (ConfigKey<?> key : BrokerRig.config(folder).catalog().all()) {
            Matcher range = RANGE.matcher(key.range());
            if (range.matches() && key.use() != ConfigKey.Use.NONE && !PORTS.contains(key)) {
                settings.addAll(List.of(key.name(), range.group(end)));
            }
        }
        assertThat(settings).hasSizeGreaterThan(80);
        return settings;
    }

    private void answersWith(List<String> settings) throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            Broker broker = rig.broker(folder, settings.toArray(new String[0]));
            assertThat(rig.send(broker, "T", "1", "").code())
                    .as("refused it may be, but by a rule")
                    .isNotEqualTo(ResponseCode.SYSTEM_ERROR);
        }
    }
}
