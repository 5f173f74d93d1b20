package io.pharos.broker.send.producer;

import io.pharos.base.Clock;
import io.pharos.broker.core.settings.ServicePermission;
import io.pharos.protocol.internal.replication.LateSends;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.Permission;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Records the sends that reach a read-only broker, so that a drain sees producers which keep an old route. Thread-safe. */
final class LateSendTracker {
    private static final int MAX_REPORTED = 100;

    private final ServicePermission permission;
    private final Clock clock;

    /** Only topics that exist get here, which bounds it. */
    private final Map<String, Sends> byTopic = new ConcurrentHashMap<>();

    private record Sends(long refused, long lastMillis, long maxGapMillis) {
        Sends plus(Sends next) {
            return new Sends(
                    refused + next.refused, next.lastMillis, Math.max(maxGapMillis, next.lastMillis - lastMillis));
        }
    }

    LateSendTracker(ServicePermission permission, Clock clock) {
        this.permission = permission;
        this.clock = clock;
    }

    /** Call it for each send, before it may be refused. */
    void record(String topic) {
        if (!allowsWrites(permission.announced())) {
            byTopic.merge(topic, new Sends(allowsWrites(permission.enforced()) ? 0 : 1, nowMillis(), 0), Sends::plus);
        } else if (!byTopic.isEmpty()) {
            byTopic.clear();
        }
    }

    private static boolean allowsWrites(int bits) {
        return (bits & Permission.WRITE) != 0;
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
    }

    /** The entry of the runtime info, with the most recent topics. */
    Map<String, String> runtimeInfo() {
        if (allowsWrites(permission.announced())) {
            byTopic.clear();
        }
        long now = nowMillis();
        List<LateSends.Topic> topics = byTopic.entrySet().stream()
                .map(entry -> new LateSends.Topic(
                        entry.getKey(),
                        entry.getValue().refused,
                        now - entry.getValue().lastMillis,
                        entry.getValue().maxGapMillis))
                .sorted(Comparator.comparingLong(LateSends.Topic::idleMillis))
                .limit(MAX_REPORTED)
                .toList();
        return topics.isEmpty() ? Map.of() : Map.of(RuntimeKeys.LATE_SENDS, new LateSends(topics).encode());
    }
}
