package io.pharos.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.LogSummary;
import io.pharos.admin.internal.cluster.Replica;
import org.junit.jupiter.api.Test;

class ClusterCommandTest {
    @Test
    void corruptRecordIsAProblemOfItsReplica() {
        Replica replica = new Replica(
                2,
                Replica.Role.SLAVE,
                "s:1",
                Replica.State.UP,
                true,
                true,
                0L,
                null,
                new LogSummary(1L, 0, 900, 300L, false),
                null,
                null,
                null);

        assertThat(ClusterCommand.problemOf(replica)).isEqualTo("corrupt at offset 300");
    }
}
