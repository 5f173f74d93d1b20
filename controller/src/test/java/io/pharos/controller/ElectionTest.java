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
import io.pharos.protocol.internal.controller.LogState;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Position;
import io.pharos.protocol.internal.replication.Build;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica without a heartbeat counts as dead. */
class ElectionTest {
    private static final long NOW = Duration.ofMinutes(1).toNanos();
    private static final long NONE = BrokerGroupState.NO_MASTER;
    private static final LogState WHOLE = new LogState(0, 10, false, false, false);
    private static final LogState HEADLESS = new LogState(50, 10, true, false, false);
    private static final LogState CORRUPT = new LogState(0, 10, false, true, false);
    private static final LogState EMPTY = new LogState(0, 0, false, false, false);
    private static final BrokerGroupState THREE = group(1, sure(1), sure(2), sure(3));
    private static final BrokerGroupState CRASHED = group(NONE, unsure(1), unsure(2), unsure(3));
    private static final BrokerGroupState NEW =
            new BrokerGroupState("c", "g", 1, 1, NONE, 0, 0, 2, List.of(outside(1), outside(2)));

    private final Contacts contacts = new Contacts(0);

    private void hear(long id, Position position, Health health, LogState log) {
        hear(id, position, health, log, null);
    }

    private void hear(long id, Position position, Health health, LogState log, BrokerGroupState known) {
        ReplicaHeartbeat heartbeat = new ReplicaHeartbeat(
                identity(id, 10 * id, 0),
                1,
                0,
                position,
                health,
                null,
                log,
                Build.CURRENT,
                1,
                ReplicaHeartbeat.Mirror.NONE,
                known == null ? null : new ReplicaHeartbeat.Answer(id, false, known));
        contacts.put(new Contacts.Contact(heartbeat, id, NOW));
    }

    private void hear(long id, long end, Health health, LogState log) {
        hear(id, new Position(EPOCH, EPOCH - 1, end), health, log);
    }

    private void hear(long id, long end) {
        hear(id, end, Health.OK, WHOLE);
    }

    private Election election(BrokerGroupState group) {
        return new Election(group, contacts, NOW);
    }

    private BrokerGroupState decide(BrokerGroupState group) {
        return election(group).decide();
    }

    private static GroupReplica old(GroupReplica member) {
        return member.withFeatureLevel(1);
    }

    @Test
    void firstEmptyReplicaFoundsTheGroupWithTheConfiguredMinimum() {
        hear(1, new Position(0, 0, 0), Health.OK, EMPTY);

        assertThat(decide(NEW))
                .extracting(BrokerGroupState::masterId, BrokerGroupState::minInSync)
                .containsExactly(1L, 2);
    }

    @Test
    void singleBrokerFoundsTheGroupWithOneCopy() {
        hear(1, new Position(0, 0, 0), Health.OK, EMPTY);
        hear(2, new Position(0, 0, 100), Health.OK, EMPTY);

        assertThat(decide(NEW))
                .extracting(BrokerGroupState::masterId, BrokerGroupState::minInSync)
                .containsExactly(2L, 1);
    }

    @Test
    void lateSingleBrokerReplacesAFounderThatHasConfirmedNothing() {
        BrokerGroupState founded = Transitions.appoint(NEW, 1, 2, 0);
        hear(1, new Position(1, 1, 10), Health.OK, WHOLE);
        hear(2, new Position(1, 0, 100), Health.OK, EMPTY);
        assertThat(decide(founded).masterId()).isEqualTo(2);

        hear(2, new Position(1, 3, 100), Health.OK, new LogState(0, 7, false, false, false));
        assertThat(set(decide(founded)))
                .as("a survivor of an earlier group needs an operator")
                .isEmpty();
    }

    @Test
    void logOfALostGroupNeedsAnOperator() {
        hear(1, new Position(0, 0, 0), Health.OK, EMPTY);
        hear(2, 100);

        BrokerGroupState next = decide(NEW);
        assertThat(next.master()).isNull();
        assertThat(decide(next)).isNull();
    }

    @Test
    void healthyMasterStays() {
        hear(1, 100);
        hear(2, 100);

        assertThat(decide(THREE)).isNull();
    }

    @Test
    void newLeaderWaitsForTheTimeoutUnlessTheMasterRefusesConnections() {
        contacts.resumed(NOW);
        hear(2, 100);
        assertThat(decide(THREE)).isNull();

        contacts.refuses(sure(1));
        assertThat(decide(THREE).masterId()).isEqualTo(2);
    }

    @Test
    void longestSureMemberSucceedsADeadMaster() {
        hear(2, 100);
        hear(3, 200);
        hear(4, 300);
        hear(5, 400);

        BrokerGroupState next = decide(group(1, sure(1), sure(2), sure(3), unsure(4), outside(5)));
        assertThat(next.masterId()).isEqualTo(3);
        assertThat(set(next)).containsExactly(2L, 3L, 4L);
    }

    @Test
    void completeLogBeatsALongerOneWithoutItsStart() {
        hear(2, 200, Health.OK, HEADLESS);
        hear(3, 100);

        assertThat(decide(THREE).masterId()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILING", "RESIGNING", "LEAVING"})
    void unhealthyMasterIsReplacedOnlyByAHealthyMember(Health health) {
        hear(1, 100, health, WHOLE);
        hear(2, 100, Health.FAILING, WHOLE);
        assertThat(decide(THREE)).isNull();

        hear(3, 100);
        assertThat(decide(THREE).masterId()).isEqualTo(3);
    }

    @Test
    void isolatedMasterIsReplacedOnlyIfTheOthersReachTheMinimum() {
        hear(1, 100, Health.ISOLATED, WHOLE);
        hear(2, 100);
        assertThat(decide(THREE)).isNull();

        hear(3, 90);
        assertThat(decide(THREE).masterId()).isEqualTo(2);
    }

    @Test
    void masterThatLacksDataResignsAndWaitsForTheBetterMember() {
        BrokerGroupState group = group(1, sure(1), sure(2), unsure(3));
        hear(1, 100, Health.RESIGNING, HEADLESS);
        hear(2, 100, Health.OK, HEADLESS);
        hear(3, 100);

        assertThat(election(group).masterShouldResign()).isTrue();
        assertThat(decide(group)).isNull();
        assertThat(decide(THREE).masterId()).isEqualTo(3);
    }

    @Test
    void masterThatHasJustDeletedASegmentStays() {
        hear(1, 100);
        hear(1, 100, Health.OK, HEADLESS);
        hear(2, 100);

        assertThat(election(THREE).masterShouldResign()).isFalse();
    }

    @Test
    void unsureMembersFirstDeposeTheMaster() {
        BrokerGroupState group = group(1, sure(1), unsure(2), unsure(3));
        hear(2, 100);
        assertThat(decide(group)).as("fewer than the minimum were heard").isNull();

        hear(3, 200);
        BrokerGroupState deposed = decide(group);
        assertThat(deposed.master()).isNull();
        assertThat(decide(deposed)).as("they do not know the new epoch yet").isNull();
    }

    @Test
    void latestEpochWinsAmongUnsureMembers() {
        hear(1, new Position(EPOCH, 3, 900), Health.OK, WHOLE);
        hear(2, 100);
        hear(3, 200);

        assertThat(decide(CRASHED).masterId()).isEqualTo(3);
    }

    @Test
    void emptyReplicasAreNeverElected() {
        hear(1, new Position(EPOCH, 0, 0), Health.OK, EMPTY);
        hear(2, new Position(EPOCH, 0, 0), Health.OK, EMPTY);

        assertThat(decide(CRASHED)).isNull();
    }

    @Test
    void corruptLogWinsOnlyWhenTheWholeSetHasReported() {
        hear(1, 200, Health.OK, CORRUPT);
        hear(2, 100);
        assertThat(decide(CRASHED)).isNull();

        hear(3, 100);
        assertThat(decide(CRASHED).masterId()).isEqualTo(1);
    }

    @Test
    void longerLogOutsideASetThatLostItsEndWins() {
        hear(1, 100);
        hear(2, 100);
        hear(3, 200);

        assertThat(decide(group(NONE, unsure(1), unsure(2), outside(3))).masterId())
                .isEqualTo(3);
    }

    @Test
    void sureMemberThatIsTooOldIsNotElected() {
        hear(2, 200);
        assertThat(decide(group(1, sure(1), old(sure(2)), sure(3)))).isNull();

        hear(3, 100);
        assertThat(decide(group(1, sure(1), old(sure(2)), sure(3))).masterId()).isEqualTo(3);
    }

    @Test
    void unsureMemberThatIsTooOldGivesWayOnlyToAnEqualLog() {
        BrokerGroupState group = group(NONE, old(unsure(1)), unsure(2), unsure(3));
        hear(1, 200);
        hear(2, 100);
        assertThat(decide(group)).isNull();

        hear(3, 200);
        assertThat(decide(group).masterId()).isEqualTo(3);
    }

    @Test
    void masterThatIsTooOldIsReplaced() {
        hear(1, 100);
        hear(2, 100);

        assertThat(decide(group(1, old(sure(1)), sure(2))).masterId()).isEqualTo(2);
    }

    @Test
    void masterOfALostStateKeepsItsRoleOnlyIfItsWholeSetFollowsIt() {
        BrokerGroupState lost =
                new BrokerGroupState("c", "g", 2, 3, NONE, EPOCH, 2, 2, List.of(outside(1), outside(2), outside(3)));
        StateRecovery recovery = new StateRecovery(new Election(lost, contacts, NOW));
        Position following = new Position(EPOCH, EPOCH, 100);
        hear(1, following, Health.OK, WHOLE, THREE);
        hear(2, following, Health.OK, WHOLE, THREE);
        assertThat(recovery.decide()).as("replica 3 may be a later master").isNull();

        hear(3, new Position(EPOCH + 1, EPOCH, 100), Health.OK, WHOLE, THREE);
        assertThat(recovery.decide()).as("replica 3 knows a later epoch").isNull();

        hear(3, following, Health.OK, WHOLE, THREE);
        assertThat(recovery.decide().masterId()).isEqualTo(1);
        assertThat(recovery.decide().masterEpoch()).isEqualTo(EPOCH + 1);
    }
}
