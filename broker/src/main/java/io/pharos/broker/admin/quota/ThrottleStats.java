package io.pharos.broker.admin.quota;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.ServerMetrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs throttled requests, by subject and limit. Thread-safe. */
final class ThrottleStats {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottleStats.class);
    private static final int MAX_SERIES = 1_000;
    private static final String OTHERS = "*";
    private static final long LOG_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<Key, Counts> series = new ConcurrentHashMap<>();
    private final LogLimiter logLimiter;
    private final Clock clock;

    private record Key(QuotaSubject.Kind kind, String name, Limit limit) {}

    private record Counts(LongAdder delayed, LongAdder delayNanos, LongAdder rejected, AtomicLong nextLogNanos) {}

    ThrottleStats(LogLimiter logLimiter, Clock clock) {
        this.logLimiter = logLimiter;
        this.clock = clock;
    }

    void delayed(Usage usage, Limit limit, long nanos) {
        Counts counts = counts(usage, limit);
        counts.delayed.increment();
        counts.delayNanos.add(nanos);
    }

    void rejected(Usage usage, Limit limit) {
        counts(usage, limit).rejected.increment();
    }

    private Counts counts(Usage usage, Limit limit) {
        long now = clock.monotonicNanos();
        Key key = new Key(usage.kind(), usage.name(), limit);
        Counts counts = series.get(key);
        if (counts == null) {
            counts = series.computeIfAbsent(
                    series.size() < MAX_SERIES ? key : new Key(usage.kind(), OTHERS, limit),
                    _ -> new Counts(new LongAdder(), new LongAdder(), new LongAdder(), new AtomicLong(now)));
        }
        long next = counts.nextLogNanos.get();
        if (now - next >= 0 && counts.nextLogNanos.compareAndSet(next, now + LOG_PERIOD_NANOS) && logLimiter.allows()) {
            LOG.warn(
                    "quota exceeded kind=[{}] name=[{}] limit=[{}] value=[{}]",
                    usage.kind().key(),
                    Quoted.bounded(usage.name()),
                    limit.key(),
                    usage.limit(limit));
        }
        return counts;
    }

    void register(ServerMetrics metrics) {
        counter(
                metrics,
                "pharos_quota_delayed_total",
                "Requests that a quota delayed.",
                counts -> counts.delayed.sum());
        counter(
                metrics,
                "pharos_quota_delay_seconds_total",
                "Time for which quotas delayed requests.",
                counts -> counts.delayNanos.sum() / 1e9);
        counter(
                metrics,
                "pharos_quota_rejected_total",
                "Requests that a quota rejected.",
                counts -> counts.rejected.sum());
    }

    private void counter(ServerMetrics metrics, String name, String help, ToDoubleFunction<Counts> value) {
        metrics.counters(
                name,
                help,
                List.of("kind", "name", "limit"),
                all -> series.forEach((key, counts) ->
                        all.call(value.applyAsDouble(counts), key.kind.key(), key.name, key.limit.key())));
    }
}
