package io.pharos.admin.internal.cluster;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.LateSends;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A broker's runtime statistics. */
public record BrokerRuntime(KeyValues stats) {
    private static final Pattern UPTIME =
            Pattern.compile("\\[ ([\\d,]+) days, (\\d+) hours, (\\d+) minutes, (\\d+) seconds ]");

    /** False for Apache RocketMQ. */
    public boolean isPharos() {
        return stats.has(RuntimeKeys.ENFORCED_PERMISSION);
    }

    /** Null for Apache RocketMQ. */
    public @Nullable Build build() {
        return isPharos() ? Build.from(key -> stats.values().get(key)) : null;
    }

    /** The feature level that its group uses, as far as it knows; null for Apache RocketMQ. */
    public @Nullable Integer featureLevel() {
        return isPharos() ? Build.parseLevel(stats.values().get(Build.GROUP_LEVEL_KEY)) : null;
    }

    /** Only if the broker {@link #isPharos}. */
    public long openTransactions() {
        return stats.number(RuntimeKeys.OPEN_TRANSACTIONS);
    }

    /** Whether the broker is known to reject every producer now. */
    public boolean rejectsProducers() {
        return isPharos() && !Permissions.canWrite((int) stats.number(RuntimeKeys.ENFORCED_PERMISSION));
    }

    /** How long a read-only Pharos broker still accepts producers. */
    public Duration graceLeft() {
        return Duration.ofMillis(stats.number(RuntimeKeys.PERMISSION_GRACE_MILLIS_LEFT));
    }

    /** Empty unless a read-only broker has got sends. Apache RocketMQ reports none. */
    public List<LateSends.Topic> lateSends() {
        return stats.has(RuntimeKeys.LATE_SENDS)
                ? stats.get(RuntimeKeys.LATE_SENDS, LateSends::decode).topics()
                : List.of();
    }

    /** The keys that its group has changed at run time. Apache RocketMQ reports none. */
    public Set<String> changedSettings() {
        return stats.values()
                .getOrDefault(RuntimeKeys.CHANGED_SETTINGS, "")
                .lines()
                .collect(Collectors.toSet());
    }

    /** Whether a topic has lite topics although its type is no longer LITE. */
    public boolean hasFormerLiteParents() {
        return stats.has(RuntimeKeys.FORMER_LITE_PARENTS);
    }

    public long bootMillis() {
        return stats.number("bootTimestamp");
    }

    /** The time on the broker's own clock, up to a second early. The clock of this host may differ from it. */
    public long nowMillis() {
        return bootMillis() + uptime().toMillis();
    }

    public Duration uptime() {
        return stats.get("runtime", text -> {
            Matcher parts = UPTIME.matcher(text);
            if (!parts.matches()) {
                throw new IllegalArgumentException("runtime is " + Quoted.bounded(text));
            }
            return Duration.parse(parts.replaceFirst("P$1DT$2H$3M$4S").replace(",", ""));
        });
    }

    /** The offset of a delay level's next message. Apache RocketMQ omits levels that have delivered nothing. */
    public long delayOffset(int level) {
        String key = "scheduleMessageOffset_" + level;
        return stats.has(key) ? stats.get(key, text -> Long.parseLong(text.split(",", 2)[0])) : 0;
    }

    /** Why its disk accepts no sends, whatever its role; null if it does, or if the broker does not report that. */
    public @Nullable String storeProblem() {
        return stats.values().get(RuntimeKeys.STORE_PROBLEM);
    }

    /** Each background job whose last run has failed, with the cause; empty if the broker does not report them. */
    public List<String> failingJobs() {
        return stats.values().getOrDefault(Build.FAILING_JOBS_KEY, "").lines().toList();
    }

    /** The corrupt messages that consumers have skipped since its start; 0 if the broker does not report them. */
    public long corruptMessages() {
        String key = RuntimeKeys.CORRUPT_MESSAGES;
        return stats.has(key) ? stats.number(key) : 0;
    }

    /** Usage of the fullest disk; null if the broker cannot measure it. */
    public @Nullable Integer diskPercent() {
        double ratio = Stream.of("commitLogDiskRatio", "consumeQueueDiskRatio")
                .filter(stats::has)
                .mapToDouble(key -> stats.get(key, Double::parseDouble))
                .filter(value -> value <= 1)
                .max()
                .orElse(-1);
        return ratio < 0 ? null : (int) Math.round(ratio * 100);
    }

    /** Messages per second in the shortest window of the first key that has a value; null if none has. */
    public @Nullable Long rate(String... keys) {
        for (String key : keys) {
            if (!stats.values().getOrDefault(key, "").isBlank()) {
                return stats.get(key, text -> Math.round(Double.parseDouble(text.split(" ", 2)[0])));
            }
        }
        return null;
    }
}
