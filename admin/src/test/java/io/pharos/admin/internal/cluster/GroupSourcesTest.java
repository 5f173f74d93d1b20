package io.pharos.admin.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.Availability.Status;
import io.pharos.admin.internal.cluster.GroupSources.Registered;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Groups without a controller leader. The roster has the broker ids 0, 2 and 3 at h0, h2 and h3. */
class GroupSourcesTest {
    private static final Map<Long, String> RECORDED = Map.of(0L, "h0", 2L, "h2", 3L, "h3");
    private static final String CONTROLLED = "pharosControllerAddr=c:1 pharosMinInSyncReplicas=2 ";

    /** The values serve as both its statistics and its configuration. */
    private static Report report(String values) {
        SortedMap<String, String> all = new TreeMap<>();
        Stream.of(values.split(" ", -1)).map(pair -> pair.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        KeyValues table = new KeyValues("b", all);
        return new Report(
                new BrokerRuntime(table),
                table,
                6,
                new Report.Stats("Pharos", "rw", 1, null, null, null, null, null, null, true, null));
    }

    private static Registered running(long brokerId, String values) {
        return new Registered(brokerId, "h" + brokerId, report(values), null);
    }

    private static BrokerGroup describe(Map<String, Report> unregistered, Registered... processes) {
        List<Registered> all = List.of(processes);
        return new GroupSources("b", all, RECORDED, null)
                .describe(
                        "c",
                        GroupSources.controllersOf(all),
                        List.of(),
                        address -> new Partial<>(Optional.ofNullable(unregistered.get(address)), List.of()));
    }

    private static List<String> replicas(BrokerGroup group) {
        return group.replicas().stream()
                .map(replica -> replica.id() + " " + replica.address() + " " + replica.state())
                .toList();
    }

    @Test
    void masterThatHasLostBothOtherMachinesIsOneOfThree() {
        BrokerGroup group = describe(Map.of(), running(0, CONTROLLED + "pharosReplicaId=1 pharosSyncStateSet=1,3"));

        assertThat(replicas(group)).containsExactly("1 h0 UP", "2 h2 DOWN", "3 h3 DOWN");
        assertThat(group.sends().reason()).startsWith("has 1 of 3 replicas");
        assertThat(group.reads().status()).isEqualTo(Status.OK);
    }

    @Test
    void deadMemberOfTheSyncStateSetStallsSends() {
        String set = CONTROLLED + "pharosSyncStateSet=1,2,3 pharosReplicaId=";

        assertThat(describe(Map.of(), running(0, set + 1), running(2, set + 2))
                        .sends()
                        .reason())
                .startsWith("waits for replica 3");
    }

    @Test
    void deadMasterIsListedByItsReplicaId() {
        BrokerGroup group = describe(Map.of(), running(2, CONTROLLED + "pharosReplicaId=2 pharosSyncStateSet=1,2,3"));

        assertThat(replicas(group)).containsExactly("1 h0 DOWN", "2 h2 UP", "3 h3 DOWN");
        assertThat(group.sends().status()).isEqualTo(Status.NO_MASTER);
    }

    @Test
    void fixedSlaveServesReadsWithoutItsMaster() {
        BrokerGroup group = describe(Map.of(), running(2, "brokerRole=SLAVE"));

        assertThat(replicas(group)).containsExactly("0 h0 DOWN", "2 h2 UP", "3 h3 DOWN");
        assertThat(group.sends().status()).isEqualTo(Status.NO_MASTER);
        assertThat(group.reads().status()).isEqualTo(Status.OK);
    }

    @Test
    void onlyASynchronousMasterNeedsItsSlaves() {
        String alone = "pharosReplicationProblem=alone brokerRole=";

        assertThat(describe(Map.of(), running(0, alone + "SYNC_MASTER")).sends().status())
                .isEqualTo(Status.TOO_FEW_REPLICAS);
        assertThat(describe(Map.of(), running(0, alone + "ASYNC_MASTER"))
                        .sends()
                        .status())
                .isEqualTo(Status.OK);
    }

    @Test
    void brokerOfAnotherGroupAtAReplicasAddressIsNotThatReplica() {
        Map<String, Report> probed = Map.of("h2", report("brokerName=b"), "h3", report("brokerName=other"));

        assertThat(replicas(describe(probed, running(0, "brokerRole=ASYNC_MASTER"))))
                .containsExactly("0 h0 UP", "2 h2 UNREGISTERED", "3 h3 DOWN");
    }

    @Test
    void denialIsToldByItsCodeAndIsNoFault() {
        Outcome denial = new Outcome("b", false, "any text", ResponseCode.NO_PERMISSION);

        assertThat(describe(Map.of(), new Registered(0, "h0", null, denial))
                        .sends()
                        .isFault())
                .isFalse();
        assertThat(describe(Map.of(), new Registered(0, "h0", null, new Outcome("b", false, "any text")))
                        .sends()
                        .status())
                .isEqualTo(Status.UNREACHABLE);
    }
}
