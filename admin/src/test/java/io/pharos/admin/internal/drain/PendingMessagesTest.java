package io.pharos.admin.internal.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import io.pharos.admin.internal.cluster.OffsetTable;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.group.GroupsOnBroker;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PendingMessagesTest {
    @Test
    void popCheckpointsInAMigratedStoreDoNotBlockADrain() {
        String address = "127.0.0.1:1";
        Map<String, String> stats =
                Map.of("pharosEnforcedPermission", "4", "pharosOpenTransactions", "0", "timerCongestNum", "0");
        BrokerSnapshot pharos = new BrokerSnapshot(
                new KeyValues(address, new TreeMap<>(Map.of("messageDelayLevel", "1s"))),
                new BrokerRuntime(new KeyValues(address, new TreeMap<>(stats))),
                new GroupsOnBroker(Set.of(), Map.of(), new OffsetTable(Map.of()), Map.of(), Set.of(), Set.of()),
                true,
                Map.of(),
                Map.of(BrokerSnapshot.REVIVE_PREFIX + "lab", List.of(new QueueRange(0, 10))));

        // No broker runs, so a read of the checkpoints would fail.
        try (AdminClient client =
                new AdminClient(new AdminConfig(List.of(address), Duration.ofSeconds(1), null, null), Clock.system())) {
            BrokerClient broker = new BrokerClient(client, new BrokerRef("lab", "broker-a", address, List.of()));
            assertThat(new PendingMessages(broker, new ApacheTimerQueue(broker)).find(pharos))
                    .isEmpty();
        }
    }
}
