package io.pharos.admin.internal.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.KeyValues;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DiskCheckTest {
    @Test
    void reportsTheFullestDiskAboveTheBrokersOwnLimit() {
        assertThat(check("0.80")).isEmpty();
        assertThat(check("0.81")).map(Finding::problem).contains("disk is 81% full, above diskMaxUsedSpaceRatio=80");
    }

    @Test
    void reportsAFailingDiskThatIsNotFull() {
        KeyValues values = new KeyValues(
                "b", new TreeMap<>(Map.of("commitLogDiskRatio", "0.1", "pharosStoreProblem", "flush failed")));

        assertThat(Doctor.store("b", new BrokerRuntime(values), values))
                .map(Finding::problem)
                .containsExactly("cannot accept sends: flush failed");
    }

    private static Optional<Finding> check(String queueRatio) {
        KeyValues values = new KeyValues(
                "b",
                new TreeMap<>(Map.of(
                        "commitLogDiskRatio",
                        "0.1",
                        "consumeQueueDiskRatio",
                        queueRatio,
                        "diskMaxUsedSpaceRatio",
                        "80")));
        return Doctor.disk("b", new BrokerRuntime(values), values);
    }

    @Test
    void reportsEachFailingJob() {
        KeyValues values = new KeyValues("b", new TreeMap<>(Map.of("pharosFailingJobs", "checkpoint: a\ntimers: b")));

        assertThat(Doctor.store("b", new BrokerRuntime(values), values))
                .map(Finding::problem)
                .containsExactly("a background job fails: checkpoint: a", "a background job fails: timers: b");
    }
}
