package io.pharos.broker.state.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutePermissionTest {
    private int configured = 6;
    private boolean diskFull = true;

    @Test
    void routesAreReadOnlyWhileTheDiskIsFullAndADrainOutlastsThat() {
        ManualScheduler timer = new ManualScheduler(new ManualClock());
        RoutePermission permission = new RoutePermission(() -> configured, () -> diskFull);
        List<Integer> registered = new ArrayList<>();
        permission.watch(timer, () -> registered.add(permission.current()));

        for (boolean full : List.of(true, false, true)) {
            diskFull = full;
            timer.advance(Duration.ofSeconds(5));
        }
        configured = 4;
        diskFull = false;
        timer.advance(Duration.ofSeconds(5));

        assertThat(registered).containsExactly(4, 6, 4, 4);
    }
}
