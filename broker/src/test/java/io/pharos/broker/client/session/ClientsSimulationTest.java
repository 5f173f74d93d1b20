package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Tags;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/**
 * Simulates clients with random schedules: they join and leave groups, freeze, lose their network, die, and reconnect
 * before their old connection has closed; the broker's process also pauses. After each step the registry must match a
 * simple model.
 */
@Tag(Tags.SCALED)
class ClientsSimulationTest {
    private static final int STEPS = 600;

    @Property(tries = 500, shrinking = ShrinkingMode.OFF)
    void membershipMatchesTheModelAndMembersAreNotified(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 10) int clients) {
        SimulatedBroker broker = new SimulatedBroker(seed, clients, true);
        // A lone client may stay out of all groups for long.
        for (int step = 0; step < STEPS || (broker.checks() == 0 && step < 100 * STEPS); step++) {
            broker.step();
        }
        assertThat(broker.checks()).isPositive();
    }

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void slowClientsAreNeverEvicted(@ForAll long seed, @ForAll @IntRange(min = 1, max = 10) int clients) {
        SimulatedBroker broker = new SimulatedBroker(seed, clients, false);
        for (int step = 0; step < STEPS; step++) {
            broker.step();
            assertThat(broker.evictions()).isZero();
        }
    }
}
