package io.pharos.nameserver.route;

import io.pharos.base.Clock;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;

/**
 * Rate limits for each kind of log line that brokers cause. Hundreds of brokers that join or leave at once are logged
 * in full; continuous churn is not.
 *
 * @param members limits lines about brokers that join, leave or take over an id
 * @param topics limits lines about removed topics
 * @param refusals limits lines about rejected registrations
 */
record RouteLog(LogLimiter members, LogLimiter topics, LogLimiter refusals) {
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final int MEMBER_LINES = 1_000;
    private static final int OTHER_LINES = 100;

    static RouteLog of(Clock clock) {
        return new RouteLog(
                new LogLimiter(clock, "brokers that came and left", PERIOD, MEMBER_LINES),
                new LogLimiter(clock, "topics that left", PERIOD, OTHER_LINES),
                new LogLimiter(clock, "registrations that were refused", PERIOD, OTHER_LINES));
    }
}
