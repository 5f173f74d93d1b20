package io.pharos.admin.internal.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.cluster.Replica.Role;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A slave with a full disk is in sync, but the controller does not elect it. Replica 1 is the master. */
class SuccessorTest {
    @Test
    void masterStaysWhileNoSlaveCouldAcceptSends() {
        assertThat(refusal(1, Set.of(2, 3))).contains("no slave of b can become the master: h2:1 (full), h3:1 (full)");
        assertThat(refusal(1, Set.of(2))).isEmpty();
    }

    @Test
    void replicaWithAFullDiskMayStop() {
        assertThat(refusal(2, Set.of(2, 3))).isEmpty();
        assertThat(refusal(1, Set.of(1, 2, 3))).isEmpty();
    }

    @Test
    void masterRoleDoesNotMoveToAFullDisk() {
        assertThat(MasterMover.nextMove(List.of(group("a", Set.of(2)), group("b", Set.of(2)))))
                .map(move -> move.to().id())
                .contains(3L);
    }

    private static Optional<String> refusal(int id, Set<Integer> full) {
        ClusterView cluster = new ClusterView(
                List.of(),
                null,
                List.of(group("b", full)),
                List.of(new ControllerAdmin.Voter("c:1", ControllerAdmin.Role.LEADER, null, null, false)),
                List.of());
        return new StopRules(null, cluster)
                .check(new Server(id == 1 ? Server.Role.MASTER : Server.Role.SLAVE, "b", "h" + id + ":1"))
                .map(Refusal::reason);
    }

    private static BrokerGroup group(String name, Set<Integer> full) {
        List<Replica> replicas = Stream.of(1, 2, 3)
                .map(id -> new Replica(
                        id,
                        id == 1 ? Role.MASTER : Role.SLAVE,
                        "h" + id + ":1",
                        Replica.State.UP,
                        true,
                        true,
                        null,
                        null,
                        null,
                        null,
                        full.contains(id) ? "full" : null,
                        null))
                .toList();
        return new BrokerGroup("c", name, List.of("c:1"), 1L, List.of(1L, 2L, 3L), 2L, replicas, null, List.of());
    }
}
