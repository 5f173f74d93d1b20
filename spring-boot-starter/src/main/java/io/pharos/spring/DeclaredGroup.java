package io.pharos.spring;

import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.lane.LaneSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * A bean of this type creates a consumer group at startup. An existing group gets the declared attributes and order, and a
 * retry limit other than 16, where they differ from the previous declaration. Its other settings stay, and so do an operator's
 * changes. The startup fails if that is not possible. Immutable.
 *
 * <p>If a value that was removed from the declaration is declared again, the group gets it unless an operator has set
 * another one.
 *
 * @param name without the namespace
 * @param maxRetries the retry limit of the consumers that set none, and of all that pop
 * @param attributes such as {@code key.max.inflight} or {@code pop.broadcast}
 * @param connection a name in {@code pharos.connections.*}; empty for the default connection
 * @param ordered whether its gRPC consumers receive each queue in order. A listener has a setting of its own
 */
public record DeclaredGroup(
        String name, int maxRetries, Map<String, String> attributes, String connection, boolean ordered) {
    /** Copies the attributes. */
    public DeclaredGroup {
        attributes = Map.copyOf(attributes);
    }

    /** A group without order. */
    public DeclaredGroup(String name, int maxRetries, Map<String, String> attributes, String connection) {
        this(name, maxRetries, attributes, connection, false);
    }

    /** A group with 16 retries, on the default connection. */
    public static DeclaredGroup named(String name) {
        return new DeclaredGroup(name, 16, Map.of(), "");
    }

    /** Returns a copy with this retry limit. */
    public DeclaredGroup withMaxRetries(int value) {
        return new DeclaredGroup(name, value, attributes, connection, ordered);
    }

    /**
     * Returns a copy with the retry delays of the consumers that set none. They are the attribute {@code retry.backoff}.
     *
     * @param delays a range that doubles, such as {@code 1s..10m}, or a list, such as {@code 5s,30s,5m}
     * @throws IllegalArgumentException if it has neither form
     */
    public DeclaredGroup withBackoff(String delays) {
        return withAttribute(RetryBackoff.ATTRIBUTE, RetryBackoff.parse(delays).text());
    }

    /** Returns a copy with a further attribute. */
    public DeclaredGroup withAttribute(String key, String value) {
        Map<String, String> all = new HashMap<>(attributes);
        all.put(key, value);
        return new DeclaredGroup(name, maxRetries, all, connection, ordered);
    }

    /** Returns a copy for another connection. */
    public DeclaredGroup withConnection(String value) {
        return new DeclaredGroup(name, maxRetries, attributes, value, ordered);
    }

    /** Returns a copy whose gRPC consumers receive each queue in order. */
    public DeclaredGroup withOrder() {
        return new DeclaredGroup(name, maxRetries, attributes, connection, true);
    }

    /** Returns a copy that is a lane of a base group, and takes its messages with a property. The base group's name has no namespace. */
    public DeclaredGroup asLaneOf(String base, String property, String value) {
        return withAttribute(LaneSettings.OF, base).withAttribute(LaneSettings.MATCH, property + "=" + value);
    }

    /** Returns a copy that is a lane of a base group, and takes a percentage of its messages. */
    public DeclaredGroup asLaneOf(String base, int percent) {
        return withAttribute(LaneSettings.OF, base).withAttribute(LaneSettings.PERCENT, Integer.toString(percent));
    }
}
