package io.pharos.broker.core.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ServicePermissionTest {
    private static final Duration GRACE = Duration.ofSeconds(35);

    private final ManualClock clock = new ManualClock();
    private final ServicePermission permission = new ServicePermission(6, clock);

    @Test
    void whatIsTakenAwayIsAnnouncedAtOnceAndEnforcedAfterTheGrace() {
        permission.change(4, GRACE);
        assertThat(permission.announced()).isEqualTo(4);
        assertThat(permission.enforced()).isEqualTo(6);
        clock.advance(GRACE.minusMillis(1));
        assertThat(permission.enforced()).isEqualTo(6);
        clock.advance(Duration.ofMillis(1));
        assertThat(permission.enforced()).isEqualTo(4);
    }

    @Test
    void whatIsGivenBackHoldsAtOnce() {
        permission.change(4, GRACE);
        clock.advance(GRACE);
        permission.change(6, GRACE);
        assertThat(permission.enforced()).isEqualTo(6);
    }

    @Test
    void theSameAgainDoesNotProlongTheGrace() {
        permission.change(4, GRACE);
        clock.advance(GRACE.minusMillis(1));
        permission.change(4, GRACE);
        clock.advance(Duration.ofMillis(1));
        assertThat(permission.enforced()).isEqualTo(4);
    }
}
