package io.pharos.admin.internal.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.drain.ModelCluster.Defect;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the real drain against a seeded group with producers, retries, timers, transactions, errors and failovers. */
@Tag(Tags.SCALED)
class DrainModelTest {
    private static final long[] SEEDS = Soak.seeds(40, 2_000).toArray();
    private static final int MAX_CHECKS = 300;
    private static final DrainOptions OPTIONS = new DrainOptions(false, true, Set.of(), Set.of(), Duration.ZERO);

    private ModelCluster cluster;
    private AdminClient client;

    @BeforeEach
    void start() throws IOException {
        cluster = new ModelCluster();
        client = new AdminClient(
                new AdminConfig(List.of(cluster.nameServer()), Duration.ofMinutes(1), null, null), Clock.system());
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** Drains until "safe to stop", and returns whether that verdict is true. */
    private boolean verdictIsTrue(long seed, Defect defect) {
        BrokerRef master = new BrokerRef("c", ModelCluster.NAME, cluster.reset(seed, defect), List.of());
        Drain drain = new Drain(new BrokerClient(client, master), OPTIONS);
        DrainStatus status = drain.step();
        for (int checks = 1; !status.safeToStop(); checks++) {
            assertThat(checks).as("seed %d does not end: %s", seed, status).isLessThan(MAX_CHECKS);
            status = drain.step();
        }
        return cluster.isSafe();
    }

    @Test
    void drainEndsThroughFailoversAndLeavesNoMessage() {
        int failovers = 0;
        for (long seed : SEEDS) {
            assertThat(verdictIsTrue(seed, Defect.NONE)).as("seed %d", seed).isTrue();
            failovers += cluster.failovers();
        }
        assertThat(failovers).isGreaterThan(SEEDS.length / 4);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void modelFindsAFalseVerdict(Defect defect) {
        assertThat(LongStream.range(0, 500).anyMatch(seed -> !verdictIsTrue(seed, defect)))
                .isTrue();
    }
}
