package io.pharos.client.internal;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a pop listener of single messages to return its message to the group, without using a retry. The client
 * neither logs it nor calls the error handler.
 */
public final class Postponed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The time until the next delivery. */
    private final Duration delay;

    /** {@code reason} is shown to operators as the message's last failure; null if the message has not been tried. */
    public Postponed(Duration delay, @Nullable String reason) {
        super(reason, null, false, false);
        this.delay = delay;
    }

    /** The time until the next delivery. */
    public Duration delay() {
        return delay;
    }
}
