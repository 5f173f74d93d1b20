package io.pharos.protocol.internal.lifetime;

import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups whose unread messages a topic keeps beyond its retention.
 *
 * @param groups sorted, and not empty
 * @param maxAgeHours the age at which a message is no longer kept
 */
public record TopicHold(List<String> groups, long maxAgeHours) {
    public static final int FEATURE_LEVEL = 8;

    /** The topic attribute with the groups. Semicolons separate them, because commas separate attributes on the wire. */
    public static final String GROUPS_ATTRIBUTE = "keep.groups";

    /** The topic attribute with the maximum age, such as {@code 30d}. The value {@link #OFF} ends the hold. */
    public static final String MAX_AGE_ATTRIBUTE = "keep.max.age";

    public static final String OFF = "off";
    public static final String SEPARATOR = ";";
    public static final int MAX_GROUPS = 32;
    public static final String EXPECTED_AGE = "whole hours or days up to 3650d, such as 96h or 30d, or off";

    private static final long MAX_HOURS = 3_650 * 24;

    /** Null if the topic has no hold, or does not exist. */
    public static @Nullable TopicHold of(@Nullable TopicConfig topic) {
        String groups = topic == null ? null : topic.attributes().get(GROUPS_ATTRIBUTE);
        long hours = topic == null ? 0 : parseAge(topic.attributes().getOrDefault(MAX_AGE_ATTRIBUTE, OFF));
        return groups == null || hours <= 0 ? null : new TopicHold(parseGroups(groups), hours);
    }

    /** The different names, sorted. They are not checked. */
    public static List<String> parseGroups(String text) {
        return Stream.of(text.split(SEPARATOR, -1)).distinct().sorted().toList();
    }

    /** In hours: 0 for {@link #OFF}, and -1 unless it is as {@link #EXPECTED_AGE}. */
    public static long parseAge(String text) {
        if (!text.matches("[1-9][0-9]{0,4}[hd]")) {
            return text.equals(OFF) ? 0 : -1;
        }
        long hours = Long.parseLong(text.substring(0, text.length() - 1)) * (text.endsWith("d") ? 24 : 1);
        return hours <= MAX_HOURS ? hours : -1;
    }

    public long maxAgeMillis() {
        return TimeUnit.HOURS.toMillis(maxAgeHours);
    }
}
