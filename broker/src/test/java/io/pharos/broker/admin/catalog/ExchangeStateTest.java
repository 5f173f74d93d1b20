package io.pharos.broker.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.admin.catalog.ExchangeState.Comparison;
import io.pharos.broker.admin.catalog.ExchangeState.Coverage;
import io.pharos.broker.admin.catalog.ExchangeState.Peers;
import io.pharos.broker.admin.catalog.ExchangeState.Records;
import org.junit.jupiter.api.Test;

class ExchangeStateTest {
    private static final long FREEZE = ExchangeState.MIN_FREEZE.toNanos();

    private final ExchangeState starting = ExchangeState.starting(0);
    private final ExchangeState connected = starting.finished(true, false, 0);

    private static Comparison asMaster(Peers peers, boolean areAll) {
        return new Comparison(peers, areAll, true, false);
    }

    @Test
    void registrationAndExpiryWaitForANameServer() {
        ExchangeState alone = starting.finished(false, true, 0);
        ExchangeState cutOff = connected.finished(false, false, 0);

        assertThat(alone.mayRegister()).isFalse();
        assertThat(alone.holdsExpiry(1)).isTrue();
        assertThat(alone.holdsExpiry(ExchangeState.MAX_EXPIRY_HOLD.toNanos())).isFalse();
        assertThat(connected.mayRegister()).isTrue();
        assertThat(connected.holdsExpiry(1)).isFalse();
        assertThat(cutOff.mayRegister()).isFalse();
        assertThat(cutOff.holdsExpiry(1)).isFalse();
        assertThat(cutOff.finished(true, false, 0).mayRegister()).isTrue();
    }

    @Test
    void usersAreStaleFromAFreezeUntilALaterRoundOrTheTimeout() {
        long now = FREEZE + 1;
        assertThat(connected.isThawing(FREEZE)).isFalse();
        assertThat(connected.isThawing(now)).as("before the tick").isTrue();
        ExchangeState thawed = connected.ticked(now);

        assertThat(thawed.finished(true, true, 0).isThawing(now)).isTrue();
        assertThat(thawed.finished(true, false, now).isThawing(now)).isTrue();
        assertThat(thawed.finished(false, true, now).isThawing(now)).isTrue();
        assertThat(thawed.finished(true, true, now).isThawing(now)).isFalse();
        long later = now + ExchangeState.MAX_THAW.toNanos();
        assertThat(thawed.ticked(later).link()).isEqualTo(ExchangeState.Link.CUT_OFF);
        assertThat(starting.started(now).isThawing(now)).as("a long recovery").isFalse();
    }

    @Test
    void eachNewNoteNeedsAllMembersAgain() {
        assertThat(connected.compared(asMaster(Peers.ABSENT, true)).coverage()).isEqualTo(Coverage.NONE);
        assertThat(connected.compared(asMaster(Peers.SENT_CATALOG, false)).coverage())
                .isEqualTo(Coverage.SOME);
        ExchangeState all = connected.compared(asMaster(Peers.SENT_CATALOG, true));

        assertThat(all.compared(asMaster(Peers.ABSENT, false)).coverage()).isEqualTo(Coverage.ALL);
        assertThat(all.noted().coverage()).isEqualTo(Coverage.SOME);
    }

    @Test
    void earlierRecordsBindAMasterThatCanLearnTheirValues() {
        ExchangeState slave = connected.compared(new Comparison(Peers.ABSENT, false, false, true));
        ExchangeState ignoring = connected.compared(asMaster(Peers.REFUSED, true));

        assertThat(slave.records()).isEqualTo(Records.DELEGATED);
        assertThat(slave.compared(asMaster(Peers.ABSENT, false)).records()).isEqualTo(Records.BINDING);
        assertThat(ignoring.compared(asMaster(Peers.ABSENT, false)).records()).isEqualTo(Records.IGNORED);
        assertThat(ignoring.compared(asMaster(Peers.SENT_CATALOG, true)).records())
                .isEqualTo(Records.BINDING);
    }

    @Test
    void masterIsUnansweredOnlyAfterManyRoundsInARow() {
        ExchangeState state = connected;
        for (int round = 0; round < ExchangeState.MAX_UNANSWERED_ROUNDS; round++) {
            assertThat(state.isUnanswered()).isFalse();
            state = state.compared(asMaster(Peers.UNRESPONSIVE, false));
        }
        assertThat(state.isUnanswered()).isTrue();
        assertThat(state.compared(asMaster(Peers.ABSENT, false)).isUnanswered()).isFalse();
    }
}
