package io.pharos.broker.state.registration;

import io.pharos.base.Scheduler;
import io.pharos.protocol.route.Permission;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The permission in routes: the operator's, without write access while the store rejects messages. */
final class RoutePermission {
    private static final Logger LOG = LoggerFactory.getLogger(RoutePermission.class);
    private static final Duration CHECK_PERIOD = Duration.ofMillis(500);

    private final IntSupplier configured;
    private final BooleanSupplier storeRejects;
    private volatile boolean readOnly;

    RoutePermission(IntSupplier configured, BooleanSupplier storeRejects) {
        this.configured = configured;
        this.storeRejects = storeRejects;
    }

    /** Thread-safe. */
    int current() {
        return readOnly ? Permission.withoutWrite(configured.getAsInt()) : configured.getAsInt();
    }

    /** Checks the store now and periodically. */
    void watch(Scheduler timer, Runnable onChange) {
        check(onChange);
        Scheduler.Cancellation unused = timer.every(CHECK_PERIOD, () -> check(onChange));
    }

    private void check(Runnable onChange) {
        boolean rejects = storeRejects.getAsBoolean();
        if (rejects != readOnly) {
            readOnly = rejects;
            LOG.warn(
                    "route permission follows the state of the disk permission=[{}] rejectingSends=[{}]",
                    current(),
                    rejects);
            onChange.run();
        }
    }
}
