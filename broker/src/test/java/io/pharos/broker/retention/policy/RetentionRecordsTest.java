package io.pharos.broker.retention.policy;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static io.pharos.broker.core.statelog.StateRecords.hex;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetentionRecordsTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        assertThat(hex(RetentionTable.setRecord(Map.of("T", 5L)))).isEqualTo(fields("01 0001 54 0000000000000005"));
        assertThat(hex(RetentionTable.expiryRecord(List.of(new RetentionTable.Expiry("T", 6, Map.of(1, 7L))))))
                .isEqualTo(fields("02 0001 54 0000000000000006 00000001 00000001 0000000000000007"));
    }
}
