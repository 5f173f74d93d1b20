package io.pharos.broker.admin.quota;

import io.pharos.base.Clock;
import io.pharos.base.internal.TokenBucket;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.QuotaSubject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The usage of each user and topic that a quota applies to. Thread-safe. */
final class Usages {
    private final QuotaTable table;
    private final Clock clock;
    private final Map<String, Usage> users = new ConcurrentHashMap<>();
    private final Map<String, Usage> topics = new ConcurrentHashMap<>();
    private volatile long prunedVersion;

    /** The limit that a request has to wait for longest. */
    record Debt(Usage usage, Limit limit, long nanos) {}

    Usages(QuotaTable table, Clock clock) {
        this.table = table;
        this.clock = clock;
    }

    /** Null for an anonymous client, and for a user without a quota. */
    @Nullable
    Usage ofUser(@Nullable String user) {
        return user == null ? null : find(QuotaSubject.Kind.USER, users, user);
    }

    private @Nullable Usage find(QuotaSubject.Kind kind, Map<String, Usage> known, String name) {
        if (!table.appliesTo(kind, name)) {
            return null;
        }
        Usage usage = known.get(name);
        if (usage == null) {
            usage = known.computeIfAbsent(name, _ -> new Usage(kind, name));
        }
        usage.refresh(table, clock);
        return usage;
    }

    /** The usages that a request counts toward: none, one or two. */
    List<Usage> of(@Nullable String user, String topic) {
        Usage ofUser = ofUser(user);
        Usage ofTopic = find(QuotaSubject.Kind.TOPIC, topics, topic);
        if (ofUser == null) {
            return ofTopic == null ? List.of() : List.of(ofTopic);
        }
        return ofTopic == null ? List.of(ofUser) : List.of(ofUser, ofTopic);
    }

    /** Removes the usages whose quotas were deleted. */
    void prune() {
        long version = table.version();
        if (version != prunedVersion) {
            prunedVersion = version;
            users.keySet().removeIf(name -> !table.appliesTo(QuotaSubject.Kind.USER, name));
            topics.keySet().removeIf(name -> !table.appliesTo(QuotaSubject.Kind.TOPIC, name));
        }
    }

    static boolean limits(List<Usage> usages, Direction direction) {
        for (Usage usage : usages) {
            if (usage.rate(direction.messages()) != null || usage.rate(direction.bytes()) != null) {
                return true;
            }
        }
        return false;
    }

    /** Null if a request need not wait. */
    static @Nullable Debt debt(List<Usage> usages, Direction direction, long nowNanos) {
        Debt longest = null;
        for (Usage usage : usages) {
            longest = longer(longest, usage, direction.messages(), nowNanos);
            longest = longer(longest, usage, direction.bytes(), nowNanos);
        }
        return longest;
    }

    /** As {@link #debt}, for a read of a group, which may have to leave a reserve for other groups. */
    static @Nullable Debt readDebt(List<Usage> usages, String group, long nowNanos) {
        Debt longest = null;
        for (Usage usage : usages) {
            long earlier = nowNanos - usage.readShares().reserveNanos(group, nowNanos);
            longest = longer(longest, usage, Limit.MESSAGES_OUT, earlier);
            longest = longer(longest, usage, Limit.BYTES_OUT, earlier);
        }
        return longest;
    }

    static void chargeRead(List<Usage> usages, String group, long messages, long bytes, long nowNanos) {
        charge(usages, Direction.OUT, messages, bytes, nowNanos);
        for (Usage usage : usages) {
            usage.readShares().add(group, usage.rate(Limit.MESSAGES_OUT) == null ? bytes : messages, nowNanos);
        }
    }

    private static @Nullable Debt longer(@Nullable Debt known, Usage usage, Limit limit, long nowNanos) {
        TokenBucket rate = usage.rate(limit);
        long nanos = rate == null ? 0 : rate.debtNanos(nowNanos);
        return nanos > (known == null ? 0 : known.nanos) ? new Debt(usage, limit, nanos) : known;
    }

    static void charge(List<Usage> usages, Direction direction, long messages, long bytes, long nowNanos) {
        for (Usage usage : usages) {
            TokenBucket messageRate = usage.rate(direction.messages());
            if (messageRate != null) {
                messageRate.charge(messages, nowNanos);
            }
            TokenBucket byteRate = usage.rate(direction.bytes());
            if (byteRate != null) {
                byteRate.charge(bytes, nowNanos);
            }
        }
    }
}
