package io.pharos.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/**
 * Simulated clients over random schedules: they join and leave groups, freeze, are cut off, die, reconnect before their old
 * connection has ended, and this broker's process stops for a while. After each step the registry must be what a model says
 * that only adds and removes.
 */
@Tag(Tags.SCALED)
class ClientsSimulationTest {
    private static final int STEPS = 600;

    @Property(tries = 500, shrinking = ShrinkingMode.OFF)
    void whoIsThereIsAMemberWhoIsGoneIsNotAndTheOthersKnow(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 10) int clients) {
        SimulatedBroker broker = new SimulatedBroker(seed, clients, true);
        // A lone client may stay out of all groups for long.
        for (int step = 0; step < STEPS || (broker.checks() == 0 && step < 100 * STEPS); step++) {
            broker.step();
        }
        assertThat(broker.checks()).isPositive();
    }

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void nobodyEverLeavesWhoIsOnlySlow(@ForAll long seed, @ForAll @IntRange(min = 1, max = 10) int clients) {
        SimulatedBroker broker = new SimulatedBroker(seed, clients, false);
        for (int step = 0; step < STEPS; step++) {
            broker.step();
            assertThat(broker.silentLeaves()).isZero();
        }
    }
}
