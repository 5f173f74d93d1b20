package io.pharos.nameserver.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.StoreClaim;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RosterStateTest {
    private static final String MASTER = "000000000000000a";
    private static final String SLAVE = "000000000000000b";
    private static final String NEW = "000000000000000c";

    private final RosterState roster = RosterState.EMPTY
            .registered(broker(0, "master:1", MASTER), true, 1)
            .registered(broker(1, "slave:1", SLAVE), false, 2);

    private static Applicant broker(long id, String address, String store) {
        return new Applicant(
                new BrokerIdentity("c", "b", id, address), StoreClaim.of(store), Set.of(address), false, true);
    }

    private boolean admits(Applicant applicant, String... running) {
        return roster.admit(applicant, name -> List.of(running), 3).refusal() == null;
    }

    @Test
    void copyOfASlaveIsNoMasterWhileItsOriginalOrTheMasterRuns() {
        Applicant copy = broker(0, "copy:1", SLAVE);

        assertThat(admits(copy, "master:1")).isFalse();
        assertThat(admits(copy, "slave:1")).isFalse();
        assertThat(admits(copy)).as("a slave that has moved").isTrue();
        assertThat(admits(broker(0, "slave:1", SLAVE), "master:1"))
                .as("a promotion")
                .isTrue();
    }

    @Test
    void storeThatKnowsItIsACopyIsRefusedAlsoWhileItsGroupIsDown() {
        assertThat(admits(broker(0, "copy:1", SLAVE).asCopy())).isFalse();
        assertThat(admits(broker(0, "copy:1", NEW).asCopy())).isFalse();
        assertThat(admits(broker(0, "master:1", MASTER).asCopy())).isTrue();
    }

    @Test
    void acceptedStoreBeatsALaterReportOfItsLoss() {
        Applicant replacement = broker(0, "master:1", NEW);
        RosterState informed = roster.registered(replacement, true, 10)
                .change(new ChangeBrokerRoster("b", RosterEntry.State.MEMBER, null), store -> true, 20);
        RosterState stale = roster.registered(replacement, true, 30);
        assertThat(stale.find("b").orElseThrow().lostStore()).isNotNull();

        RosterState one = informed.merge(stale.all().toList(), 40);
        RosterState other = stale.merge(informed.all().toList(), 50);

        assertThat(one).isEqualTo(other).isEqualTo(one.merge(stale.all().toList(), 60));
        assertThat(one.find("b").orElseThrow().lostStore()).isNull();
        assertThat(one.admit(broker(0, "found:1", MASTER), name -> List.of(), 70)
                        .refusal())
                .isEqualTo(new RosterState.Refusal(RosterState.Reason.FORMER_STORE, "b"));
    }

    @Test
    void brokerBringsBackOnlyAGroupOfWhichNothingIsKnown() {
        RosterState removed =
                roster.change(new ChangeBrokerRoster("b", RosterEntry.State.RETIRED, null), any -> true, 9);

        assertThat(RosterState.EMPTY.recall(roster.all().toList(), 10)).isEqualTo(roster);
        assertThat(roster.recall(removed.all().toList(), 10)).isEqualTo(roster);
    }
}
