package io.pharos.spring;

import java.util.HashMap;
import java.util.Map;

/**
 * A bean of this type creates a topic at startup. An existing topic gets the queues and attributes that it lacks, unless an
 * operator has removed them since they were declared. It gets further broker groups only if it has never had a message. Immutable.
 *
 * @param name without the namespace
 * @param queues the number of queues on each broker
 * @param attributes such as {@code dedup.window}
 * @param connection a name in {@code pharos.connections.*}; empty for the default connection
 */
public record DeclaredTopic(String name, int queues, Map<String, String> attributes, String connection) {
    /** Copies the attributes. */
    public DeclaredTopic {
        attributes = Map.copyOf(attributes);
    }

    /** A topic with 4 queues on each broker, on the default connection. */
    public static DeclaredTopic named(String name) {
        return new DeclaredTopic(name, 4, Map.of(), "");
    }

    /** Returns a copy with this number of queues on each broker. */
    public DeclaredTopic withQueues(int value) {
        return new DeclaredTopic(name, value, attributes, connection);
    }

    /** Returns a copy with a further attribute. */
    public DeclaredTopic withAttribute(String key, String value) {
        Map<String, String> all = new HashMap<>(attributes);
        all.put(key, value);
        return new DeclaredTopic(name, queues, all, connection);
    }

    /** Returns a copy for another connection. */
    public DeclaredTopic withConnection(String value) {
        return new DeclaredTopic(name, queues, attributes, value);
    }
}
