package io.pharos.broker.client.session;

import static io.pharos.broker.core.statelog.StateRecords.fields;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.StateRecords;
import io.pharos.store.QueueName;
import org.junit.jupiter.api.Test;

class LockRecordsTest {
    @Test
    void recordsKeepTheBytesThatEarlierReleasesRead() {
        StateRecords log = new StateRecords();
        LockOwners owners = new LockOwners(log);

        owners.changed(new LockOwners.Lock("g", new QueueName("T", 3)), "a");
        var unused = owners.flush();

        assertThat(log.committed).containsExactly(fields("0001 67 0001 54 00000003 01 0001 61"));
    }
}
