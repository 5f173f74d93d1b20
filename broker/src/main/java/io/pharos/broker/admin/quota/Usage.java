package io.pharos.broker.admin.quota;

import io.pharos.base.Clock;
import io.pharos.base.internal.TokenBucket;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What one user, topic or consumer group uses of its limits on this broker. Thread-safe. */
final class Usage {
    static final Duration BURST = Duration.ofSeconds(1);

    /** A bucket is full again five minutes after its last charge, at the latest. */
    private static final Duration MAX_DEBT = Duration.ofMinutes(5).minus(BURST);

    private final QuotaSubject.Kind kind;
    private final String name;
    private final Map<Long, BooleanSupplier> connections = new ConcurrentHashMap<>();
    private final AtomicLong delayedBytes = new AtomicLong();
    private final ReadShares readShares = new ReadShares();
    private volatile Map<Limit, Long> limits = Map.of();
    private volatile Map<Limit, TokenBucket> rates = Map.of();
    private volatile long version = -1;

    Usage(QuotaSubject.Kind kind, String name) {
        this.kind = kind;
        this.name = name;
    }

    QuotaSubject.Kind kind() {
        return kind;
    }

    String name() {
        return name;
    }

    AtomicLong delayedBytes() {
        return delayedBytes;
    }

    ReadShares readShares() {
        return readShares;
    }

    /** Adopts the table's current limits. A rate that has changed starts without debt. */
    void refresh(QuotaTable table, Clock clock) {
        if (version == table.version()) {
            return;
        }
        synchronized (this) {
            long next = table.version();
            limits = table.effective(kind, name);
            Map<Limit, TokenBucket> nextRates = new EnumMap<>(Limit.class);
            limits.forEach((limit, value) -> {
                TokenBucket rate = rate(limit);
                if (limit.isRate()) {
                    nextRates.put(
                            limit,
                            rate != null && rate.perSecond() == value
                                    ? rate
                                    : new TokenBucket(value, BURST, MAX_DEBT, clock.monotonicNanos()));
                }
            });
            rates = nextRates;
            if (limit(Limit.CONNECTIONS) == Limit.UNLIMITED) {
                connections.clear();
            }
            version = next;
        }
    }

    /** The value of a limit, or {@link Limit#UNLIMITED}. */
    long limit(Limit limit) {
        return limits.getOrDefault(limit, Limit.UNLIMITED);
    }

    @Nullable
    TokenBucket rate(Limit limit) {
        return rates.get(limit);
    }

    boolean hasConnection(long id) {
        return connections.containsKey(id);
    }

    /** Counts a connection until it closes. Returns false if the user has no slot left. */
    synchronized boolean addConnection(long id, BooleanSupplier isOpen) {
        connections.values().removeIf(open -> !open.getAsBoolean());
        long max = limit(Limit.CONNECTIONS);
        if (max != Limit.UNLIMITED && connections.size() >= max && !hasConnection(id)) {
            return false;
        }
        connections.put(id, isOpen);
        return true;
    }

    /** Says which limit is exceeded, for a refusal. */
    String exceeded(Limit limit) {
        return "quota exceeded: " + kind.key() + "[" + Quoted.bounded(name) + "] has " + limit.key() + "="
                + limit(limit) + (limit.isRate() ? " per second" : "");
    }
}
