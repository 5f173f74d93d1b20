package io.pharos.admin.internal.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ControllerAdmin.Voter;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Replica.Role;
import io.pharos.protocol.internal.replication.Build;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicationChecksTest {
    private static final Replica MASTER = replica(1, Role.MASTER, 0, null, null, null);
    private static final Voter LEADER = new Voter("c:1", ControllerAdmin.Role.LEADER, null, null, false);

    private static Replica slave(long lagBytes, String problem) {
        return replica(2, Role.SLAVE, lagBytes, problem, null, null);
    }

    private static Replica replica(
            long id, Role role, long lagBytes, String problem, Build build, String storeProblem) {
        String address = role == Role.MASTER ? "m:1" : "s:1";
        return new Replica(
                id,
                role,
                address,
                Replica.State.UP,
                true,
                problem == null,
                lagBytes,
                problem,
                null,
                build,
                storeProblem,
                null);
    }

    private static List<String> findings(Voter voter, long minimum, Replica... replicas) {
        BrokerGroup group = new BrokerGroup(
                "c", "b", List.of("c:1"), 1L, List.of(1L, 2L), minimum, List.of(replicas), null, List.of());
        return ReplicationChecks.examine(List.of(group), List.of(voter), address -> false).stream()
                .map(finding -> finding.check() + " " + finding.subject() + ": " + finding.problem())
                .toList();
    }

    @Test
    void lagIsReportedAboveTheLimit() {
        assertThat(findings(LEADER, 1, MASTER, slave(256 << 20, null))).isEmpty();
        assertThat(findings(LEADER, 1, MASTER, slave(300 << 20, null)))
                .containsExactly("REPLICATION b/2 at s:1: is 300 MiB behind its master");
    }

    @Test
    void slaveThatDoesNotFollowTakesTheSetBelowItsMinimum() {
        assertThat(findings(LEADER, 2, MASTER, slave(0, "the logs have diverged")))
                .containsExactly(
                        "SYNC_STATE_SET b: running replicas in sync: 1, minInSyncReplicas: 2; sends are rejected",
                        "REPLICATION b/2 at s:1: the logs have diverged");
    }

    @Test
    void replicaThatIsTooOldIsNamedBeforeAndAfterTheLevelRises() {
        List<Replica> replicas = List.of(
                replica(1, Role.MASTER, 0, null, new Build("new", 9), null),
                replica(2, Role.SLAVE, 0, null, new Build("old", 8), null));
        Map.of(8, "cannot use the features of level 9", 9, "is never elected").forEach((level, consequence) -> {
            BrokerGroup group = new BrokerGroup("c", "b", List.of(), null, null, null, replicas, level, List.of());
            assertThat(ReplicationChecks.examine(List.of(group), List.of(), address -> false))
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.subject()).isEqualTo("b/2 at s:1");
                        assertThat(finding.problem()).contains("is too old", consequence);
                    });
        });
    }

    @Test
    void fullDisksAreNoReasonToForceAnElection() {
        Replica full = replica(2, Role.SLAVE, 0, null, null, "the disk is full");
        BrokerGroup group =
                new BrokerGroup("c", "b", List.of("c:1"), 1L, List.of(2L), 1L, List.of(full), null, List.of());

        assertThat(ReplicationChecks.examine(List.of(group), List.of(LEADER), address -> false))
                .singleElement()
                .satisfies(finding -> assertThat(finding.remedy())
                        .contains("free or repair the disks")
                        .doesNotContain("--force"));
    }

    @Test
    void deadMemberIsNamedWithoutAControllerLeader() {
        Voter alone = new Voter("c:1", ControllerAdmin.Role.NO_LEADER, null, null, false);
        assertThat(findings(alone, 1, MASTER))
                .anyMatch(text -> text.startsWith("REPLICATION b/2: is in the sync state set"));

        BrokerGroup group = new BrokerGroup(
                "c", "b", List.of("c:1"), 1L, List.of(1L, 2L), 1L, List.of(slave(0, null)), null, List.of());
        assertThat(ReplicationChecks.examine(List.of(group), List.of(alone), address -> false))
                .hasSize(3)
                .allMatch(finding -> finding.remedy().contains("majority of the controllers"));
    }

    @Test
    void voterProblemAndMissingLeaderAreBothReported() {
        Voter stray = new Voter("c:1", ControllerAdmin.Role.NO_LEADER, "the peer lists disagree", null, false);
        assertThat(findings(stray, 1, MASTER, slave(0, null)))
                .containsExactly(
                        "CONTROLLER c:1: the peer lists disagree",
                        "CONTROLLER c:1: no controller is the leader, so a failed master is not replaced");
    }
}
