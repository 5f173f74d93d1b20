package io.pharos.grpc;

import apache.rocketmq.v2.CustomizedBackoff;
import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.RetryPolicy;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.backoff.ApacheBackoff;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/** Expresses a group's retry policy in a form that the client's SDK reads correctly. */
final class RetryPolicies {
    private static final int MAX_LISTED_DELAYS = 64;

    /** Apache RocketMQ's default retry intervals. */
    private static final List<Long> DEFAULT_MILLIS = LongStream.of(
                    1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1_200, 1_800, 3_600, 7_200)
            .mapToObj(seconds -> seconds * 1_000)
            .toList();

    private RetryPolicies() {}

    /** The attempts and the delays of a group's consumers. */
    static RetryPolicy of(GroupConfig group, Sdk sdk) {
        return delays(ApacheBackoff.in(group.others()), sdk)
                .setMaxAttempts((int) Math.min(Integer.MAX_VALUE, Math.max(0, group.retryMaxTimes()) + 1L))
                .build();
    }

    private static RetryPolicy.Builder delays(ApacheBackoff backoff, Sdk sdk) {
        if (backoff.isExponential()) {
            return exponential(backoff.millis().get(0), backoff.millis().get(1), backoff.multiplier(), sdk);
        }
        List<Long> listed = backoff.millis().isEmpty() ? DEFAULT_MILLIS : backoff.millis();
        return sdk.has(Sdk.Bug.IGNORES_LISTED_DELAYS)
                ? exponential(listed.get(0), Collections.max(listed), 2, sdk)
                : listed(listed, sdk);
    }

    private static RetryPolicy.Builder exponential(long initialMillis, long maxMillis, long multiplier, Sdk sdk) {
        if (sdk.has(Sdk.Bug.IGNORES_EXPONENTIAL_DELAYS)) {
            // The SDKs repeat the last delay of a list.
            List<Long> delays = new ArrayList<>();
            double millis = (double) initialMillis;
            for (; millis < maxMillis && delays.size() < MAX_LISTED_DELAYS; millis *= multiplier) {
                delays.add((long) millis);
            }
            delays.add((long) Math.min(millis, (double) maxMillis));
            return listed(delays, sdk);
        }
        RetryPolicy.Builder policy = exponential(initialMillis, maxMillis, multiplier);
        if (sdk.has(Sdk.Bug.READS_SECONDS_AS_MILLIS)) {
            ExponentialBackoff.Builder backoff = policy.getExponentialBackoffBuilder();
            backoff.getInitialBuilder().setSeconds(initialMillis).clearNanos();
            backoff.getMaxBuilder().setSeconds(maxMillis).clearNanos();
        }
        return policy;
    }

    static RetryPolicy.Builder exponential(long initialMillis, long maxMillis, long multiplier) {
        return RetryPolicy.newBuilder()
                .setExponentialBackoff(ExponentialBackoff.newBuilder()
                        .setInitial(Resources.duration(initialMillis))
                        .setMax(Resources.duration(maxMillis))
                        .setMultiplier((float) multiplier));
    }

    private static RetryPolicy.Builder listed(List<Long> delays, Sdk sdk) {
        CustomizedBackoff.Builder backoff = CustomizedBackoff.newBuilder();
        for (long millis : delays) {
            long roundUp = sdk.has(Sdk.Bug.TRUNCATES_DELAYS) ? Math.floorMod(-millis, 1_000) : 0;
            backoff.addNext(Resources.duration(millis + roundUp));
        }
        return RetryPolicy.newBuilder().setCustomizedBackoff(backoff);
    }
}
