package io.pharos.broker.replication.failover;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The real logic of two regions under seeded faults. One seed: {@code -Dseed=N}, which also logs. */
@Tag(Tags.SCALED)
class RegionSimulationTest {
    private static final long[] SEEDS = Soak.seeds(6, 1_000).toArray();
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

    private static List<RegionSimulation.Outcome> runAll(boolean promotes) {
        Map<Long, String> failures = new TreeMap<>();
        List<RegionSimulation.Outcome> outcomes = new ArrayList<>();
        for (long seed : SEEDS) {
            RegionSimulation.Outcome outcome = new RegionSimulation(seed, promotes).run();
            outcomes.add(outcome);
            if (outcome.failure() != null) {
                failures.put(seed, outcome.failure());
            }
        }
        assertThat(failures).as("failures by seed").isEmpty();
        assertThat(outcomes.stream().mapToLong(RegionSimulation.Outcome::term).sum())
                .as("changes of region")
                .isGreaterThan(ONLY == null ? 5L * SEEDS.length : 0);
        return outcomes;
    }

    @Test
    void plannedSwitchesKeepEveryMessageAtItsOffset() {
        assertThat(runAll(false)).allMatch(outcome -> outcome.saved() == 0);
    }

    @Test
    void afterPromotionsTheLogAndTheSavedTailsHaveEveryMessage() {
        assertThat(runAll(true)).anyMatch(outcome -> outcome.saved() > 0 || ONLY != null);
    }
}
