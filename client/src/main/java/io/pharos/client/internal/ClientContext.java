package io.pharos.client.internal;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.client.metrics.ClientMetrics;
import java.security.SecureRandom;
import java.time.Duration;

/**
 * What a client gives its producers and consumers.
 *
 * @param name the readable part of client ids
 * @param children the open producers and consumers, which the client closes
 */
public record ClientContext(
        String name,
        Namespace namespace,
        Duration requestTimeout,
        SharedRoutes routes,
        Rpc.Factory network,
        Clock clock,
        Scheduler scheduler,
        ClientMetrics metrics,
        Children children) {
    /** An id that stays unique even where containers share a host name and process id. */
    public String newClientId() {
        return name + "@" + ProcessHandle.current().pid() + "#" + Long.toUnsignedString(new SecureRandom().nextLong());
    }

    /** Long enough to get past two unresponsive servers. */
    public Duration startTimeout() {
        return requestTimeout.multipliedBy(3);
    }
}
