package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetKvListByNamespace;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.protocol.route.KvTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What each name server of a repaired cluster must have stored: the roster, and the brokers' addresses in another network. */
final class NameServerState {
    static final String NETWORK = "outside";

    private NameServerState() {}

    /** The address that a machine's broker advertises in {@link #NETWORK}. Nothing connects to it. */
    static String alias(int host) {
        return "broker" + host + ".invalid:10911";
    }

    static void assertRightEverywhere(Cluster cluster) {
        AdminClient admin = cluster.inspector.client;
        Map<String, String> aliases =
                cluster.machines.stream().collect(Collectors.toMap(Machine::address, machine -> alias(machine.host())));
        List<RosterEntry> first = rosterOf(admin, cluster.machines.get(0).nameServer().address);
        for (Machine machine : cluster.machines) {
            String server = machine.nameServer().address;
            Map<Long, String> registered = ClusterInfo.decode(
                            admin.call(server, new GetBrokerClusterInfo()).body())
                    .brokers()
                    .get(Inspector.GROUP)
                    .addresses();
            assertThat(registered.values())
                    .as("brokers at %s", server)
                    .containsExactlyInAnyOrderElementsOf(aliases.keySet());
            assertThat(rosterOf(admin, server))
                    .as("roster at %s", server)
                    .isEqualTo(first)
                    .singleElement()
                    .satisfies(group -> {
                        assertThat(group.state()).isEqualTo(RosterEntry.State.MEMBER);
                        assertThat(group.master().id()).isEqualTo(group.stores().get(0L));
                        assertThat(group.master().origin()).isPositive();
                        // A replica of another region can remain under an id that no machine has now.
                        assertThat(group.replicas()).containsAllEntriesOf(registered);
                    });
            assertThat(KvTable.decode(admin.call(server, new GetKvListByNamespace("PHAROS_NETWORK_" + NETWORK))
                                    .body())
                            .table())
                    .as("aliases at %s", server)
                    .isEqualTo(aliases);
        }
    }

    private static List<RosterEntry> rosterOf(AdminClient admin, String server) {
        return BrokerRoster.decode(admin.call(server, new GetBrokerRoster()).body())
                .groups();
    }
}
