package io.pharos.spring;

import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lifetime.TopicHold;
import java.util.HashMap;
import java.util.Map;
import org.springframework.util.Assert;

/**
 * A bean of this type creates a topic at startup. An existing topic gets the queues and attributes that it lacks, unless an
 * operator has removed them since they were declared. It gets further broker groups only if it has never had a message. Immutable.
 *
 * <p>The brokers' record of a topic holds the latest 1,024 characters of declared values.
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

    /** Returns a copy whose messages are not delivered after a time, such as {@code 10m}. */
    public DeclaredTopic withTimeToLive(String time) {
        Assert.isTrue(TimeToLive.parse(time) >= 0, "the time to live must be " + TimeToLive.EXPECTED);
        return withAttribute(TimeToLive.ATTRIBUTE, time);
    }

    /**
     * Returns a copy that keeps the unread messages of some groups beyond the retention.
     *
     * @param maxAge in whole hours or days, such as {@code 30d}
     * @param groups without the namespace. Each must exist, or have a {@link DeclaredGroup}
     */
    public DeclaredTopic keptFor(String maxAge, String... groups) {
        Assert.isTrue(TopicHold.parseAge(maxAge) >= 0, "the maximum age must be " + TopicHold.EXPECTED_AGE);
        Assert.notEmpty(groups, "name at least one group");
        return withAttribute(TopicHold.GROUPS_ATTRIBUTE, String.join(TopicHold.SEPARATOR, groups))
                .withAttribute(TopicHold.MAX_AGE_ATTRIBUTE, maxAge);
    }

    /** Returns a copy for another connection. */
    public DeclaredTopic withConnection(String value) {
        return new DeclaredTopic(name, queues, attributes, value);
    }
}
