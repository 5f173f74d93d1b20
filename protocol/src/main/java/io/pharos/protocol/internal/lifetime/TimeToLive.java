package io.pharos.protocol.internal.lifetime;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The names and rules of message expiry, an extension that brokers, clients and tools share. A broker fixes a message's time to live
 * when it stores the message, so a later change of the topic's time expires nothing that is stored.
 */
public final class TimeToLive {
    public static final int FEATURE_LEVEL = 8;

    /** The topic attribute with the default and the limit, such as {@code 10m}. */
    public static final String ATTRIBUTE = "message.ttl";

    /** The group attribute that makes expired messages dead letters. */
    public static final String DEAD_LETTER_ATTRIBUTE = "ttl.dead.letter";

    /** Begins the names of the following properties. */
    public static final String PREFIX = "PHAROS_TTL_";

    /** The milliseconds that a producer requests. It is not stored, so a message that is forwarded does not pass it on. */
    public static final String REQUESTED = PREFIX + "MS";

    /** The milliseconds that the broker has given a message. */
    public static final String APPLIED = PREFIX + "APPLIED";

    /** In a retry: when its original became visible, in milliseconds since 1970. */
    public static final String START = PREFIX + "START";

    /** In the response to a send with a {@link #REQUESTED} time. Apache RocketMQ and Pharos before 1.5 ignore that time, and omit this. */
    public static final String APPLIED_FIELD = "pharosTtl";

    /** The failure cause of an expired message's dead letter. */
    public static final String CAUSE = "expired before it was consumed";

    public static final String OFF = "off";
    public static final String EXPECTED = "1s to 365d, such as 30s, 10m, 2h or 7d, or off";
    public static final long MAX_MILLIS = Duration.ofDays(365).toMillis();

    private static final int MAX_DIGITS = 18;

    private TimeToLive() {}

    /** The milliseconds of an attribute's value: 0 for {@link #OFF}, and -1 unless it is as {@link #EXPECTED}. */
    public static long parse(String text) {
        if (text.equals(OFF)) {
            return 0;
        }
        long count = text.isEmpty() ? -1 : number(text.substring(0, text.length() - 1));
        if (count <= 0 || count > MAX_MILLIS) {
            return -1;
        }
        long millis = switch (text.charAt(text.length() - 1)) {
            case 's' -> TimeUnit.SECONDS.toMillis(count);
            case 'm' -> TimeUnit.MINUTES.toMillis(count);
            case 'h' -> TimeUnit.HOURS.toMillis(count);
            case 'd' -> TimeUnit.DAYS.toMillis(count);
            default -> -1;
        };
        return millis <= MAX_MILLIS ? millis : -1;
    }

    /** A topic's time to live in milliseconds; 0 if it has none, or does not exist. */
    public static long millisOf(@Nullable TopicConfig topic) {
        String text = topic == null ? null : topic.attributes().get(ATTRIBUTE);
        return text == null ? 0 : Math.max(0, parse(text));
    }

    /** The value of one of the properties; -1 if it is absent, or has anything but digits. */
    public static long number(@Nullable String text) {
        if (text == null || text.isEmpty() || text.length() > MAX_DIGITS) {
            return -1;
        }
        long value = 0;
        for (int i = 0; i < text.length(); i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                return -1;
            }
            value = value * 10 + (digit - '0');
        }
        return value;
    }

    /** Why a topic with a time to live of {@code limit} ms, or with none, refuses a {@link #REQUESTED} time; null if it accepts it. */
    public static @Nullable String problemOf(String requested, String topic, long limit) {
        long millis = number(requested);
        String remedy = ", or run 'pharos topic update " + topic + " --ttl TIME'";
        if (millis <= 0) {
            return "its time to live " + REQUESTED + " is [" + Quoted.bounded(requested)
                    + "]; use a positive number of milliseconds";
        } else if (limit == 0) {
            return "it has a time to live, but messages of topic[" + topic + "] do not expire; leave it out" + remedy;
        }
        return millis <= limit
                ? null
                : "its time to live of " + millis + " ms exceeds the " + limit + " ms of topic[" + topic
                        + "]; shorten it" + remedy;
    }

    /** Lets the properties of a record's retry expire when that record does. */
    public static void carryOver(MessageRecord original, Map<String, String> retry) {
        if (retry.containsKey(APPLIED)) {
            retry.putIfAbsent(START, Long.toString(original.storeMillis()));
        }
    }

    /** Removes what the broker has added, so that a dead letter can be resent at any time. */
    public static void clear(Map<String, String> properties) {
        properties.remove(APPLIED);
        properties.remove(START);
    }
}
