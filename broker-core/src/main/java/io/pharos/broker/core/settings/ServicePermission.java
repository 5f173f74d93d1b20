package io.pharos.broker.core.settings;

import io.pharos.base.Clock;
import io.pharos.protocol.route.Permission;
import java.time.Duration;

/**
 * The permission of the whole broker. A change is registered at once, and enforced after producers have had time to
 * refresh their routes. A broker that is taken out of service therefore rejects no producer that could not have known.
 * Thread-safe.
 */
public final class ServicePermission {
    private final Clock clock;
    private volatile State state;

    public ServicePermission(int permission, Clock clock) {
        this.clock = clock;
        this.state = new State(permission, permission, clock.monotonicNanos());
    }

    private record State(int now, int before, long enforcedFromNanos) {}

    /** The {@link Permission} bits that are registered with the name servers. */
    public int announced() {
        return state.now;
    }

    /** The permission that is enforced for requests. */
    public int enforced() {
        State current = state;
        // Added permissions take effect at once.
        return clock.monotonicNanos() - current.enforcedFromNanos >= 0 ? current.now : current.now | current.before;
    }

    /** The time until the registered permission is enforced. */
    public Duration graceLeft() {
        return Duration.ofNanos(Math.max(0, state.enforcedFromNanos - clock.monotonicNanos()));
    }

    public boolean isReadable() {
        return (enforced() & Permission.READ) != 0;
    }

    /**
     * Changes the permission.
     *
     * @param grace how long removed permissions remain in effect
     */
    public synchronized void change(int permission, Duration grace) {
        if (permission != state.now) {
            state = new State(permission, enforced(), clock.monotonicNanos() + grace.toNanos());
        }
    }
}
