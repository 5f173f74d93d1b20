package io.pharos.broker.send.transaction;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static io.pharos.broker.core.statelog.StateRecords.hex;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionRecordsTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        Half half = new Half("id", "g", "T", new Half.Position(1, 2, 3, 4), 5, 6);
        OpenTransaction open = new OpenTransaction(half, new OpenTransaction.Checks(0, 0));

        assertThat(hex(TransactionTable.checked(List.of(open), 9)))
                .isEqualTo(fields("01 0000000000000009 0000000000000002"));
        assertThat(hex(DiscardedTransactions.rollback(7))).isEqualTo(fields("01 0000000000000007"));
    }
}
