package io.pharos.controller;

import static io.pharos.controller.Groups.EPOCH;
import static io.pharos.controller.Groups.group;
import static io.pharos.controller.Groups.identity;
import static io.pharos.controller.Groups.outside;
import static io.pharos.controller.Groups.set;
import static io.pharos.controller.Groups.sure;
import static io.pharos.controller.Groups.unsure;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Identity;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TransitionsTest {
    private static final BrokerGroupState THREE = group(1, sure(1), sure(2), sure(3));

    @Test
    void newGroupHasNoMasterAndContinuesTheEpochsOfItsLog() {
        assertThat(Transitions.create(identity(1, 10, 0), 2, 4, 99))
                .isEqualTo(new BrokerGroupState(
                        "c", "g", 99, 1, BrokerGroupState.NO_MASTER, 4, 0, 2, List.of(outside(1)), 1));
    }

    @Test
    void newReplicaGetsTheNextIdOutsideTheSet() {
        BrokerGroupState next = Transitions.register(THREE, identity(4, 40, 0), 2);

        assertThat(next.members()).containsExactly(sure(1), sure(2), sure(3), outside(4));
        assertThat(next.masterEpoch()).isEqualTo(EPOCH);
    }

    @Test
    void wipedReplicaReplacesItsPredecessorOnlyOutsideTheSet() {
        Identity wiped = new Identity("c", "g", "new", "host:3", 50, 0, 2, 2_000);

        assertThat(Transitions.register(group(1, sure(1), sure(2), outside(3)), wiped, 2)
                        .members())
                .extracting(GroupReplica::id)
                .containsExactly(1L, 2L, 4L);
        BrokerGroupState both = Transitions.register(THREE, wiped, 2);
        assertThat(both.members()).hasSize(4);
        assertThat(Transitions.alter(both, Map.of(1L, 0L, 2L, 0L), 2).members())
                .extracting(GroupReplica::id)
                .containsExactly(1L, 2L, 4L);
    }

    @Test
    void onlyACleanRestartKeepsAMemberSure() {
        assertThat(Transitions.register(THREE, identity(2, 21, 20), 2).member(2).unsure())
                .isFalse();
        assertThat(Transitions.register(THREE, identity(2, 21, 0), 2).member(2).unsure())
                .isTrue();
        assertThat(Transitions.register(group(1, sure(1), unsure(2)), identity(2, 21, 20), 2)
                        .member(2)
                        .unsure())
                .isTrue();
    }

    @Test
    void restartEndsAMastership() {
        BrokerGroupState next = Transitions.register(THREE, identity(1, 11, 10), 2);

        assertThat(next.master()).isNull();
        assertThat(next.masterEpoch()).isEqualTo(EPOCH + 1);
        assertThat(set(next)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void proposalAddsAndDropsMembersAndMakesThemSure() {
        BrokerGroupState before = group(1, sure(1), unsure(2), sure(3), outside(4));

        assertThat(Transitions.alter(before, Map.of(1L, 0L, 2L, 20L, 4L, 40L), 2)
                        .members())
                .containsExactly(sure(1), sure(2), outside(3), sure(4));
    }

    @Test
    void refusedProposalOnlyRaisesTheSetEpoch() {
        BrokerGroupState before = group(1, sure(1), sure(2), sure(3), outside(4));
        Map<Long, Long> belowMinimum = Map.of(1L, 0L);
        Map<Long, Long> withoutMaster = Map.of(2L, 0L, 3L, 0L);
        Map<Long, Long> earlierIncarnation = Map.of(1L, 0L, 2L, 0L, 4L, 39L);
        Map<Long, Long> stranger = Map.of(1L, 0L, 2L, 0L, 9L, 90L);

        assertThat(List.of(belowMinimum, withoutMaster, earlierIncarnation, stranger))
                .allSatisfy(proposal -> {
                    BrokerGroupState next = Transitions.alter(before, proposal, 2);
                    assertThat(next.members()).isEqualTo(before.members());
                    assertThat(next.setEpoch()).isEqualTo(before.setEpoch() + 1);
                });
    }

    @Test
    void minimumRisesWithTheSetAndFallsAtOnce() {
        assertThat(Transitions.minimum(THREE, 2, 4)).isEqualTo(2);
        assertThat(Transitions.minimum(THREE, 3, 4)).isEqualTo(3);
        assertThat(Transitions.minimum(THREE, 5, 4)).isEqualTo(4);
        assertThat(Transitions.minimum(THREE, 3, 1)).isEqualTo(1);
    }

    @Test
    void electionDropsLostMembersOnlyDownToTheMinimum() {
        BrokerGroupState next =
                Transitions.elect(group(1, sure(1), unsure(2), sure(3)), 2, 2, List.of(sure(3), sure(1)));

        assertThat(next.members()).containsExactly(sure(1), sure(2), outside(3));
        assertThat(next.masterId()).isEqualTo(2);
        assertThat(next.masterEpoch()).isEqualTo(EPOCH + 1);
    }

    @Test
    void appointedMasterIsTheOnlyMemberAndPassesEveryKnownEpoch() {
        BrokerGroupState next = Transitions.appoint(group(1, sure(1), unsure(2)), 2, 2, 20);

        assertThat(next.members()).containsExactly(outside(1), sure(2));
        assertThat(next.masterEpoch()).isEqualTo(21);
    }

    @Test
    void groupThatAwaitsAnOperatorHasNeitherMasterNorSet() {
        BrokerGroupState next = Transitions.awaitOperator(THREE);

        assertThat(next.master()).isNull();
        assertThat(set(next)).isEmpty();
    }

    @Test
    void groupLevelOnlyRisesAndKeepsAPendingProposalValid() {
        assertThat(Transitions.reportLevels(THREE, sure(2), 2, 1)).isNull();

        BrokerGroupState next = Transitions.reportLevels(THREE, sure(2), 3, 3);
        assertThat(next.featureLevel()).isEqualTo(3);
        assertThat(next.members()).extracting(GroupReplica::featureLevel).containsExactly(2, 3, 2);
        assertThat(next.setEpoch()).isEqualTo(THREE.setEpoch());
    }

    @Test
    void everyTransitionKeepsTheLevels() {
        assertThat(List.of(
                        Transitions.register(THREE, identity(1, 11, 10), 2),
                        Transitions.alter(THREE, Map.of(1L, 0L, 2L, 0L), 2),
                        Transitions.elect(THREE, 2, 2, List.of()),
                        Transitions.appoint(THREE, 2, 2, 0),
                        Transitions.awaitOperator(THREE),
                        THREE.withoutTokens()))
                .allSatisfy(next -> {
                    assertThat(next.featureLevel()).isEqualTo(2);
                    assertThat(next.members())
                            .extracting(GroupReplica::featureLevel)
                            .containsOnly(2);
                });
        assertThat(Transitions.register(THREE, identity(2, 21, 20), 1).member(2).featureLevel())
                .isEqualTo(1);
    }
}
