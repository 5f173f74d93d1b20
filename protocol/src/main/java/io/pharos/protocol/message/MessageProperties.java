package io.pharos.protocol.message;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a message as one text: {@code name 0x01 value 0x02}, repeated. Nothing is escaped; a pair without a
 * name or a value is ignored. Source: Apache RocketMQ's {@code MessageDecoder}.
 */
public final class MessageProperties {
    /** The maximum size of a record's properties, in bytes. */
    public static final int MAX_BYTES = Short.MAX_VALUE;

    public static final String KEYS = "KEYS";
    public static final String TAGS = "TAGS";
    public static final String WAIT = "WAIT";
    public static final String DELAY = "DELAY";
    public static final String UNIQUE_KEY = "UNIQ_KEY";
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String REAL_TOPIC = "REAL_TOPIC";
    public static final String REAL_QUEUE = "REAL_QID";
    public static final String HALF = "TRAN_MSG";
    public static final String ORIGIN_ID = "ORIGIN_MESSAGE_ID";
    public static final String REGION = "MSG_REGION";
    public static final String TRACE = "TRACE_ON";
    public static final String CLUSTER = "CLUSTER";
    public static final String POP_RECEIPT = "POP_CK";

    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String CHECK_IMMUNITY_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    public static final String CHECK_TIMES = "TRANSACTION_CHECK_TIMES";
    public static final String TIMER_DELAY_SECONDS = "TIMER_DELAY_SEC";
    public static final String TIMER_DELAY_MILLIS = "TIMER_DELAY_MS";
    public static final String TIMER_DELIVER_MILLIS = "TIMER_DELIVER_MS";

    /** The due time that a broker has given a timed message, in milliseconds since 1970. */
    public static final String TIMER_DUE = "TIMER_OUT_MS";

    /** The properties that request a timed delivery instead of a delay level. */
    public static final List<String> TIMERS = List.of("TIMER_DELAY_SEC", "TIMER_DELAY_MS", "TIMER_DELIVER_MS");

    /** Between a name and its value. */
    public static final char BETWEEN = 1;

    /** Follows each value. */
    public static final char END = 2;

    private MessageProperties() {}

    /**
     * The value of a property; null when it is absent or empty. If a name is repeated, the last value wins, as in a
     * map.
     */
    public static @Nullable String get(String properties, String name) {
        // Most lookups are for a name that is absent, which one search settles.
        if (!properties.contains(name)) {
            return null;
        }
        String found = null;
        int at = 0;
        while (at < properties.length()) {
            int end = properties.indexOf(END, at);
            if (end < 0) {
                end = properties.length();
            }
            int value = at + name.length() + 1;
            if (value < end && properties.charAt(value - 1) == BETWEEN && properties.startsWith(name, at)) {
                found = properties.substring(value, end);
            }
            at = end + 1;
        }
        return found;
    }

    /** Returns all pairs in their order, as a new mutable map. */
    public static Map<String, String> parse(String properties) {
        Map<String, String> pairs = new LinkedHashMap<>();
        int at = 0;
        while (at < properties.length()) {
            int end = properties.indexOf(END, at);
            if (end < 0) {
                end = properties.length();
            }
            int between = properties.indexOf(BETWEEN, at);
            if (between > at && between < end - 1) {
                pairs.put(properties.substring(at, between), properties.substring(between + 1, end));
            }
            at = end + 1;
        }
        return pairs;
    }

    /** Encodes pairs. */
    public static String format(Map<String, String> pairs) {
        StringBuilder text = new StringBuilder(64);
        pairs.forEach((name, value) -> append(text, name, value));
        return text.toString();
    }

    /** Adds a pair to a text. */
    public static void append(StringBuilder text, String name, String value) {
        text.append(name).append(BETWEEN).append(value).append(END);
    }

    /** Returns a builder to which pairs can be appended. It adds the final 0x02, which some clients omit. */
    public static StringBuilder open(String properties, int extraCapacity) {
        StringBuilder text = new StringBuilder(properties.length() + 1 + extraCapacity).append(properties);
        if (!properties.isEmpty() && properties.charAt(properties.length() - 1) != END) {
            text.append(END);
        }
        return text;
    }

    /** Tags as consume queues hold them: their Java hash, 0 without tags. */
    public static long tagsCode(@Nullable String tags) {
        return tags == null || tags.isEmpty() ? 0 : tags.hashCode();
    }
}
