package io.pharos.broker.state.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.access.ListDenials;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.ServerMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts, lists and logs the requests that access control denies, or would deny. Thread-safe. */
final class Denials {
    private static final Logger LOG = LoggerFactory.getLogger(Denials.class);
    private static final int MAX_LISTED = 5_000;
    private static final long LOG_AGAIN_MILLIS = Duration.ofMinutes(1).toMillis();

    private final Clock clock;
    private final LogLimiter logLimiter;
    private final Map<Labels, LongAdder> counts = new LinkedHashMap<>();
    private final Cache<Key, Seen> seen = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_LISTED)
            .build();

    private record Labels(Denial.Cause cause, boolean served) {}

    private record Key(String user, String host, String actions, String resource, boolean served) {}

    private record Seen(String reason, long count, long lastMillis, long loggedMillis) {}

    Denials(Clock clock) {
        this.clock = clock;
        logLimiter = new LogLimiter(clock, "denied requests", Duration.ofSeconds(10), 20);
        for (Denial.Cause cause : Denial.Cause.values()) {
            counts.put(new Labels(cause, false), new LongAdder());
            counts.put(new Labels(cause, true), new LongAdder());
        }
    }

    /** {@code served} is true in report-only mode. A repeated denial is logged once a minute. */
    void add(Denial denial, Connection connection, boolean served) {
        Objects.requireNonNull(counts.get(new Labels(denial.cause(), served))).increment();
        Need need = denial.need();
        Key key = new Key(
                Quoted.bounded(denial.user()),
                connection.host(),
                need == null ? "" : need.actionsText(),
                need == null ? "" : need.resourceText(),
                served);
        long now = clock.wallMillis();
        seen.asMap().compute(key, (same, before) -> {
            if (before != null && now - before.loggedMillis < LOG_AGAIN_MILLIS) {
                return new Seen(denial.reason(), before.count + 1, now, before.loggedMillis);
            }
            log(key, denial.reason());
            return new Seen(denial.reason(), before == null ? 1 : before.count + 1, now, now);
        });
    }

    private void log(Key key, String reason) {
        if (logLimiter.allows()) {
            LOG.warn(
                    "access denied user=[{}] host=[{}] actions=[{}] resource=[{}] servedAnyway=[{}] reason=[{}]",
                    key.user,
                    key.host,
                    key.actions,
                    key.resource,
                    key.served,
                    reason);
        }
    }

    /** The most recent first. */
    List<ListDenials.Denial> list() {
        List<ListDenials.Denial> all = new ArrayList<>();
        seen.asMap()
                .forEach((key, last) -> all.add(new ListDenials.Denial(
                        key.user,
                        key.host,
                        key.actions,
                        key.resource,
                        last.reason,
                        key.served,
                        last.count,
                        last.lastMillis)));
        all.sort(Comparator.comparingLong(ListDenials.Denial::lastMillis).reversed());
        return all;
    }

    void show(ServerMetrics metrics) {
        metrics.counters(
                "pharos_access_denials_total",
                "Requests that access control denied, by cause; report-only mode served those with served=true.",
                List.of("cause", "served"),
                all -> counts.forEach((labels, count) -> all.call(
                        count.doubleValue(),
                        labels.cause.name().toLowerCase(Locale.ROOT),
                        Boolean.toString(labels.served))));
    }
}
