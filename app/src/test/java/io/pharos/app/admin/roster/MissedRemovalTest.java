package io.pharos.app.admin.roster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of two name servers without peers is down while a broker group is removed. */
@Tag(Tags.INTEGRATION)
class MissedRemovalTest {
    @Test
    void runningBrokerTellsTheNameServerWhenItReturns(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 2)) {
            BrokerClient kept = cluster.startBroker("a", "registerNameServerPeriod=1000");
            missRemoval(cluster, kept);

            await().untilAsserted(() -> assertThat(Roster.read(kept.client()).versionsOf("b"))
                    .extracting(RosterEntry::state)
                    .containsExactly(RosterEntry.State.RETIRED, RosterEntry.State.RETIRED));
            await().untilAsserted(() -> cluster.ok("doctor"));
        }
    }

    private static void missRemoval(OperatedCluster cluster, BrokerClient kept) throws Exception {
        cluster.startBroker("b");
        cluster.stopBroker("b");
        cluster.nameServer(2).stop();
        cluster.ok("broker remove b -y");
        cluster.restartNameServer(2, List.of());
        await().until(() -> Roster.read(kept.client()).rosters().size() == 2);
    }

    /** Only the brokers of its own cluster carry a removal. */
    @Test
    void doctorNamesTheNameServerAndItsRemedyWorks(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 2)) {
            BrokerClient kept = cluster.startBroker("a", "brokerClusterName=other");
            missRemoval(cluster, kept);

            assertThat(cluster.fails("doctor"))
                    .contains(
                            cluster.nameServer(2).address() + ": has missed the removal of b",
                            "'pharos broker remove b'");
            cluster.ok("broker remove b");

            assertThat(Roster.read(kept.client()).versionsOf("b"))
                    .extracting(RosterEntry::state)
                    .containsExactly(RosterEntry.State.RETIRED, RosterEntry.State.RETIRED);
            await().untilAsserted(() -> cluster.ok("doctor"));
        }
    }
}
