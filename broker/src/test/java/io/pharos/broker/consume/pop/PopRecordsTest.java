package io.pharos.broker.consume.pop;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static io.pharos.broker.core.statelog.StateRecords.hex;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.Encoder;
import java.util.List;
import org.junit.jupiter.api.Test;

class PopRecordsTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        GroupQueue queue = new GroupQueue("g", "T", 1);
        PopChange.Terms terms = new PopChange.Terms(64, 66, -1);
        List<PopChange> changes = List.of(
                new PopChange.Seek(queue, 2),
                new PopChange.Deliver(queue, 2, 5, List.of(2L, 4L), terms),
                new PopChange.Redeliver(queue, List.of(2L), 3, true, terms),
                new PopChange.Ack(queue, List.of(2L), 3),
                new PopChange.Extend(queue, 2, 3, 4, true),
                new PopChange.Forget("g", ""));
        Encoder out = new Encoder();

        changes.forEach(change -> change.write(out));

        assertThat(hex(out.toBytes()))
                .isEqualTo(fields(
                        "02 0267025402 04" + "04 0267025402 04 0a 040404 80010401" + "06 0267025402 0204 06 02 80010401"
                                + "08 0267025402 0204 06" + "0a 0267025402 04 06 08 02" + "0c 0267 00"));
    }
}
