package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.nameserver.route.Liveness;
import io.pharos.nameserver.route.MinBrokerIdChange;
import io.pharos.nameserver.route.RouteEffects;
import io.pharos.nameserver.route.RouteMemory;
import io.pharos.nameserver.route.RouteSettings;
import io.pharos.nameserver.route.Routes;
import io.pharos.server.http.Check;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RouteReadinessTest {
    private final ManualClock clock = new ManualClock();

    @Test
    void becomesReadyAfterTheServiceWait() {
        RouteReadiness readiness = new RouteReadiness(routes(Duration.ofSeconds(45)));

        assertThat(readiness.look().sentence()).startsWith("route queries are not answered for another 45 s,");
        clock.advance(Duration.ofMillis(44_500));
        assertThat(readiness.look().sentence()).startsWith("route queries are not answered for another 1 s,");
        clock.advance(Duration.ofMillis(500));
        assertThat(readiness.look()).isEqualTo(Check.Verdict.good("ready"));
    }

    private Routes routes(Duration wait) {
        RouteEffects none = new RouteEffects() {
            @Override
            public void minBrokerIdChanged(MinBrokerIdChange change) {}

            @Override
            public void closeSilentConnection(long connectionId) {}
        };
        return new Routes(
                clock,
                Runnable::run,
                new RouteSettings(false, false, Map.of(), wait, Duration.ofMinutes(2), Liveness.DEADLINES_ALONE),
                none,
                (route, strict) -> new byte[0],
                RouteMemory.of(1L << 30, 1),
                "run");
    }
}
