package io.pharos.broker.client.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.group.ReportFailures;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentFailuresTest {
    private final FailureCounts counters = new FailureCounts();
    private final RecentFailures recent = counters.recent();

    private void fail(String group, String topic, String id, int attempt, String cause) {
        recent.add(
                group,
                new RecentFailures.Entry(
                        new GetFailures.Failure(topic, 0, 0, id, attempt, 0, 0, 0, cause), null, false));
    }

    @Test
    void floodOfFirstFailuresKeepsTheMessageThatKeepsFailing() {
        fail("g", "t", "late", 5, "no carrier");
        IntStream.range(0, 1_000).forEach(i -> fail("g", "t", "m" + i, 1, "timeout"));

        assertThat(recent.of("g")).hasSize(RecentFailures.MAX_PER_GROUP + 1);
        assertThat(recent.find("g", new ReportFailures.Id("t", "late"))).isNotNull();
    }

    @Test
    void largeGroupsLoseTheirEntriesFirst() {
        fail("modest", "t", "one", 1, "timeout");
        String cause = "x".repeat(1_000);
        IntStream.range(0, 10_000).forEach(i -> fail("flood-" + i % 50, "t", "m" + i, 2, cause));

        assertThat(recent.bytes()).isBetween(RecentFailures.MAX_BYTES - 10_000, RecentFailures.MAX_BYTES);
        assertThat(recent.of("modest")).hasSize(1);
    }

    @Test
    void nextOwnerOfANameSeesNoCause() {
        fail("g", "deleted", "a", 1, "secret");
        fail("g", "kept", "b", 1, "first");
        fail("g", "kept", "b", 2, "second");

        counters.forgetTopic("deleted");
        assertThat(recent.of("g")).extracting(entry -> entry.failure().cause()).containsExactly("second");

        counters.forget("g");
        assertThat(recent.of("g")).isEmpty();
        assertThat(recent.bytes()).isZero();
    }
}
