package io.pharos.broker.replication.failover;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The real controller and replica logic under seeded faults. One seed: {@code -Dseed=N}, which also logs. */
@Tag(Tags.SCALED)
class FailoverSimulationTest {
    private static final long[] SEEDS = Soak.seeds(60, 10_000).toArray();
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
        Map<Long, String> failures = new TreeMap<>();
        long messages = 0;
        long epochs = 0;
        for (long seed : SEEDS) {
            Simulation.Outcome outcome = new Simulation(seed, Simulation.Weakness.NONE).run();
            if (outcome.loss() != null || outcome.stall() != null) {
                failures.put(seed, outcome.loss() != null ? outcome.loss() : outcome.stall());
            }
            messages += outcome.confirmed().size();
            epochs += outcome.epochs();
        }
        assertThat(failures).as("failures by seed").isEmpty();
        assertThat(messages).isGreaterThan(ONLY == null ? 100L * SEEDS.length : 0);
        assertThat(epochs).isGreaterThan(ONLY == null ? 5L * SEEDS.length : 0);
    }

    @Test
    void masterWithACorruptRecordKeepsWhatItConfirmedAfterIt() {
        assertThat(new Simulation(26, Simulation.Weakness.NONE).run().loss()).isNull();
    }

    /** The master's state is older than the start of its only slave's log, and that slave's state is stale. */
    @ParameterizedTest
    @ValueSource(longs = {65520093023555L, 65520093023658L, 65520093025112L})
    void slaveThatCannotCopyTheStateYetStillAcknowledges(long seed) {
        assertHeals(seed);
    }

    @Test
    void newGroupWhoseFirstMasterLosesPowerAtOnceElectsAgain() {
        assertHeals(65520093032173L);
    }

    private static void assertHeals(long seed) {
        Simulation.Outcome outcome = new Simulation(seed, Simulation.Weakness.NONE).run();

        assertThat(outcome.loss()).isNull();
        assertThat(outcome.stall()).isNull();
    }

    @Test
    void masterThatWasAloneKeepsItsRoleWhenItsSlavesJoin() {
        for (long seed = 0; seed < 20; seed++) {
            BrokerGroupState group = new Simulation(seed, Simulation.Weakness.NONE).runWithLateSlaves();

            assertThat(group.members())
                    .as("seed %d", seed)
                    .hasSizeGreaterThan(1)
                    .allMatch(member -> member.inSync());
            assertThat(group.masterEpoch()).as("the epoch with seed %d", seed).isEqualTo(1);
        }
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
                .as("a seed that loses a confirmed message or state")
                .isTrue();
    }

    @Test
    void controllersThatReturnToAnEarlierStateLearnFromTheReplicas() {
        for (long seed : Soak.seeds(20, 2_000).toArray()) {
            Simulation.Outcome outcome = new Simulation(seed, Simulation.Weakness.NONE).run(true);
            assertThat(outcome.loss()).as("seed %d", seed).isNull();
            assertThat(outcome.stall()).as("seed %d", seed).isNull();
        }
    }
}
