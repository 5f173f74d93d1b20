package io.pharos.protocol.internal.registration;

import io.pharos.protocol.frame.ExtFields;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How full a name server's routes are. It does not know who has created a topic, so the brokers divide its capacity into shares.
 * The unit is the memory of a topic that has a name of 64 characters and is on one broker group.
 *
 * <p>A broker beyond its share still creates topics for retries and dead letters, and those with which it catches up.
 *
 * @param used includes the topics of absent members, which need their memory again when they return
 */
public record RouteUsage(long used, long capacity) {
    /** With any value in a registration or in QUERY_DATA_VERSION, and as {@code USED/CAPACITY} in the response. */
    public static final String FIELD = "pharosRouteUsage";

    public static final RouteUsage UNKNOWN = new RouteUsage(0, 0);

    private static final Pattern FORM = Pattern.compile("(\\d{1,15})/(\\d{1,15})");

    /** {@link #UNKNOWN} for Apache RocketMQ. */
    public static RouteUsage from(ExtFields response) {
        Matcher field = FORM.matcher(String.valueOf(response.get(FIELD)));
        return field.matches()
                ? new RouteUsage(Long.parseLong(field.group(1)), Long.parseLong(field.group(2)))
                : UNKNOWN;
    }

    /** The value of the response's field; null unless the request has asked for it. */
    public @Nullable String fieldFor(ExtFields request) {
        return request.get(FIELD) == null ? null : used + "/" + capacity;
    }

    public RouteUsage plus(long topics) {
        return isKnown() ? new RouteUsage(used + topics, capacity) : this;
    }

    public boolean isKnown() {
        return capacity > 0;
    }

    public long free() {
        return capacity - used;
    }
}
