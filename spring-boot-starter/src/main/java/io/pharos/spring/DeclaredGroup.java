package io.pharos.spring;

import java.util.HashMap;
import java.util.Map;

/**
 * A bean of this type creates a consumer group at startup. An existing group is not changed. Immutable.
 *
 * @param name without the namespace
 * @param maxRetries the group's {@code retryMaxTimes}, which also limits the retries of pop listeners
 * @param attributes such as {@code lite.bind.topic}
 * @param connection a name in {@code pharos.connections.*}; empty for the default connection
 */
public record DeclaredGroup(String name, int maxRetries, Map<String, String> attributes, String connection) {
    /** Copies the attributes. */
    public DeclaredGroup {
        attributes = Map.copyOf(attributes);
    }

    /** A group with 16 retries, on the default connection. */
    public static DeclaredGroup named(String name) {
        return new DeclaredGroup(name, 16, Map.of(), "");
    }

    /** Returns a copy with this retry limit. */
    public DeclaredGroup withMaxRetries(int value) {
        return new DeclaredGroup(name, value, attributes, connection);
    }

    /** Returns a copy with a further attribute. */
    public DeclaredGroup withAttribute(String key, String value) {
        Map<String, String> all = new HashMap<>(attributes);
        all.put(key, value);
        return new DeclaredGroup(name, maxRetries, all, connection);
    }

    /** Returns a copy for another connection. */
    public DeclaredGroup withConnection(String value) {
        return new DeclaredGroup(name, maxRetries, attributes, value);
    }
}
