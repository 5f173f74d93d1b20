package io.pharos.broker.settings.internal;

import io.pharos.base.Clock;
import io.pharos.protocol.route.Permission;
import java.time.Duration;

/**
 * What the whole broker may be used for. A change is announced at once and enforced once producers have had time to hear of
 * it, so that a broker that is taken out of service refuses nobody who could not know. Thread-safe.
 */
public final class ServicePermission {
    private final Clock clock;
    private volatile State state;

    public ServicePermission(int permission, Clock clock) {
        this.clock = clock;
        this.state = new State(permission, permission, clock.monotonicNanos());
    }

    private record State(int now, int before, long enforcedFromNanos) {}

    /** What is announced: {@link Permission} bits. */
    public int announced() {
        return state.now;
    }

    /** What holds for requests. */
    public int enforced() {
        State current = state;
        // What is granted holds at once.
        return clock.monotonicNanos() - current.enforcedFromNanos >= 0 ? current.now : current.now | current.before;
    }

    /** The time until the announced permission is enforced. */
    public Duration graceLeft() {
        return Duration.ofNanos(Math.max(0, state.enforcedFromNanos - clock.monotonicNanos()));
    }

    public boolean isReadable() {
        return (enforced() & Permission.READ) != 0;
    }

    /**
     * Changes it.
     *
     * @param grace for which what is taken away is still allowed
     */
    public synchronized void change(int permission, Duration grace) {
        if (permission != state.now) {
            state = new State(permission, enforced(), clock.monotonicNanos() + grace.toNanos());
        }
    }
}
