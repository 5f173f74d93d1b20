package io.pharos.broker.replication.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.replication.stream.LogSender;
import io.pharos.broker.replication.stream.ReplicaContext;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SyncStateSetTest {
    private static final Duration MAX_LAG = Duration.ofSeconds(15);

    /** Three replicas, of which the first is the master. */
    private static BrokerGroupState group(int inSync) {
        return new BrokerGroupState(
                "c",
                "g",
                1,
                inSync,
                1,
                1,
                inSync,
                2,
                LongStream.rangeClosed(1, 3)
                        .mapToObj(id -> new GroupReplica(id, "t" + id, "host:" + id, id, id <= inSync, false))
                        .toList());
    }

    @Test
    void onlyMembersFromTheElectionGetTimeToConnect() {
        SimWorld world = new SimWorld(1);
        SimWorld.Program process = world.new Program("host:1");
        SimLog log = new SimLog(new SimLog.Disk(), false, process, new SimLog.Checker());
        ReplicaContext context = new ReplicaContext(log, process, process::blocking, process, world, world.random);
        SyncStateSet set =
                new SyncStateSet(log, new LogSender(context, MAX_LAG), new SyncRules(), group(2), 0, MAX_LAG);

        // Replica 3 has disconnected while the controller was adding it.
        set.update(group(3));

        assertThat(set.review(0)).isTrue();
        assertThat(set.proposal())
                .isNotNull()
                .satisfies(proposal -> assertThat(proposal.members()).containsOnlyKeys(1L, 2L));
    }
}
