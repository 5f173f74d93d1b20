package io.pharos.broker.core.statelog;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static io.pharos.broker.core.statelog.StateRecords.hex;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TableChangeTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        assertThat(hex(TableChange.encode(2, List.of("T", "\u00e9"), new byte[] {9})))
                .isEqualTo(fields("02 00000002 00000001 54 00000002 c3a9 09"));
    }
}
