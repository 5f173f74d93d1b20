package io.pharos.protocol.internal.retry;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How often and how soon a group's failing messages are retried. It applies to each consumer that sets no value of its own.
 * Immutable.
 *
 * @param maxRetries the group's {@code retryMaxTimes}
 * @param limitsApacheClients whether the limit replaces the default of Apache RocketMQ's remoting clients. One that was stored by
 *     {@code mqadmin}, or by Pharos 1.4 or earlier, does not
 * @param backoff null if each kind of consumer uses its default delays
 */
public record RetryPolicy(
        int maxRetries,
        boolean limitsApacheClients,
        @Nullable RetryBackoff backoff) {
    /** Every group stores it, and Apache RocketMQ's clients send it, unless somebody has chosen another. So it is no choice. */
    public static final int DEFAULT_RETRIES = 16;

    /** The member of a group's JSON form that repeats a limit that Pharos's tools have set. Apache RocketMQ drops it. */
    public static final String LIMIT_MEMBER = "pharosRetryLimit";

    public static final RetryPolicy DEFAULT = new RetryPolicy(DEFAULT_RETRIES, false, null);

    /** The defaults for null, which is a group that does not exist. */
    public static RetryPolicy of(@Nullable GroupConfig group) {
        if (group == null) {
            return DEFAULT;
        }
        int limit = group.retryMaxTimes();
        return new RetryPolicy(
                limit,
                isChoice(limit) && Integer.toString(limit).equals(group.others().get(LIMIT_MEMBER)),
                RetryBackoff.in(group.attributes()));
    }

    private static boolean isChoice(int limit) {
        return limit >= 0 && limit != DEFAULT_RETRIES;
    }

    /** A request that gives a group a limit. See {@link #limitsApacheClients}. */
    public static GroupConfig withLimit(GroupConfig group, int maxRetries, boolean limitsApacheClients) {
        SortedMap<String, String> others = new TreeMap<>(group.others());
        if (limitsApacheClients && isChoice(maxRetries)) {
            others.put(LIMIT_MEMBER, Integer.toString(maxRetries));
        } else {
            // A broker keeps a member that a request leaves out.
            others.replace(LIMIT_MEMBER, "-1");
        }
        return new GroupConfig(
                group.name(),
                group.consumeEnable(),
                group.consumeFromMinEnable(),
                group.consumeBroadcastEnable(),
                group.consumeMessageOrderly(),
                group.retryQueueNums(),
                maxRetries,
                group.brokerId(),
                group.whichBrokerWhenConsumeSlowly(),
                group.notifyConsumerIdsChangedEnable(),
                group.groupSysFlag(),
                group.consumeTimeoutMinute(),
                group.attributes(),
                others);
    }

    /** Whether somebody has chosen a limit. A negative one affects only pop. */
    public boolean hasLimit() {
        return isChoice(maxRetries);
    }

    /** The limit of a listener of Pharos's client that sets none, given the default of its kind. */
    public int limitOr(int fallback) {
        return hasLimit() ? maxRetries : fallback;
    }

    /** The limit of a remoting consumer that returns a message with this one. */
    public int limitFor(int requested) {
        return limitsApacheClients && requested == DEFAULT_RETRIES ? maxRetries : requested;
    }
}
