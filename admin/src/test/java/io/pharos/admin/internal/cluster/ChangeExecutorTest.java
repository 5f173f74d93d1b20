package io.pharos.admin.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Poller;
import io.pharos.base.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The executor's rules, with steps that reach no server, on a clock that only the poller advances. */
class ChangeExecutorTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Clock clock = new Clock() {
        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public long monotonicNanos() {
            return nanos.get();
        }
    };
    private final AdminClient client = new AdminClient(
            new AdminConfig(List.of("127.0.0.1:1"), Duration.ofSeconds(10), null, null),
            new Poller(clock, time -> nanos.addAndGet(time.toNanos())),
            null);

    @AfterEach
    void close() {
        client.close();
    }

    private List<Outcome> run(Step first) {
        return ChangeExecutor.run(ChangePlan.onServers(client, List.of("first"), server -> first)
                .then(List.of("second"), server -> Step.of(() -> "done")));
    }

    @Test
    void acceptedChangeWithoutEffectFailsAndEndsThePlan() {
        assertThat(run(Step.of(() -> "done").verifiedBy(() -> false)))
                .singleElement()
                .satisfies(outcome -> {
                    assertThat(outcome.ok()).isFalse();
                    assertThat(outcome.detail()).contains("does not show it");
                });
    }

    @Test
    void lateEffectIsAwaited() {
        assertThat(run(Step.of(() -> "done")
                        .verifiedBy(() -> nanos.get() > Duration.ofSeconds(9).toNanos())))
                .map(Outcome::ok)
                .containsExactly(true, true);
    }

    @Test
    void deletionThatAClientHasUndoneIsReportedAndThePlanContinues() {
        assertThat(run(Step.of(() -> "deleted").verifiedGone(() -> false)))
                .hasSize(2)
                .allMatch(Outcome::ok)
                .anyMatch(outcome -> outcome.detail().contains("exists again"));
    }
}
