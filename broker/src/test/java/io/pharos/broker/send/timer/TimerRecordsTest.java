package io.pharos.broker.send.timer;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static io.pharos.broker.core.statelog.StateRecords.hex;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.extension.TimerKey;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimerRecordsTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        assertThat(hex(TimerRecords.removal(Map.of(new TimerKey(5, 6), "T"))))
                .isEqualTo(fields("01 0000000000000005 0000000000000006 0001 54"));
        assertThat(hex(TimerRecords.cancellation(new TimerName("T", "a")))).isEqualTo(fields("02 0001 54 0001 61"));
    }
}
