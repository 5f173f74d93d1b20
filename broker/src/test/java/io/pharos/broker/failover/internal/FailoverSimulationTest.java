package io.pharos.broker.failover.internal;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** The real controller and replica logic under seeded faults. One seed: {@code -Dseed=N}, which also logs. */
class FailoverSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("long.runs") ? 10_000 : 200;
    private static final Long ONLY = Long.getLong("seed");
    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.pharos");

    @BeforeAll
    static void silence() {
        LOG.setLevel(ONLY == null ? Level.OFF : Level.INFO);
    }

    @AfterAll
    static void restore() {
        LOG.setLevel(null);
    }

    @Test
    void nothingConfirmedIsLostAndTheGroupHeals() {
        long messages = 0;
        long epochs = 0;
        for (long seed : ONLY == null ? LongStream.range(0, SEEDS).toArray() : new long[] {ONLY}) {
            Simulation.Outcome outcome = new Simulation(seed, Simulation.Weakness.NONE).run();
            assertThat(outcome.loss()).as("seed %d", seed).isNull();
            assertThat(outcome.stall()).as("seed %d", seed).isNull();
            messages += outcome.confirmed().size();
            epochs += outcome.epochs();
        }
        assertThat(messages).isGreaterThan(ONLY == null ? 100L * SEEDS : 0);
        assertThat(epochs).isGreaterThan(ONLY == null ? 5L * SEEDS : 0);
    }

    @Test
    void seedDeterminesTheRun() {
        assertThat(new Simulation(7, Simulation.Weakness.NONE).run())
                .isEqualTo(new Simulation(7, Simulation.Weakness.NONE).run());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void eachRuleIsNeeded(Simulation.Weakness weakness) {
        assertThat(LongStream.range(0, 200)
                        .anyMatch(seed -> new Simulation(seed, weakness).run().loss() != null))
                .as("a seed that loses a confirmed message")
                .isTrue();
    }
}
