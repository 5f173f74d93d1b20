package io.pharos.broker.state.access;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static io.pharos.broker.core.statelog.StateRecords.hex;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UserRecordsTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        StoredUser user = new StoredUser("u", true, false, new StoredSecret(false, "s"), null, 5, List.of());

        assertThat(hex(UserTable.put(user)))
                .isEqualTo(fields("01 0001 75 01 00 00000001 00 0001 73 0000000000000005 00000000"));
        assertThat(hex(UserTable.delete("\0\uD83D\uDE00"))).isEqualTo(fields("02 0008 c080 eda0bd edb880"));
    }
}
