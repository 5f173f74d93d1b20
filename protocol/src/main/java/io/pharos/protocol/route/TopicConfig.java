package io.pharos.protocol.route;

import java.util.Map;

/**
 * A topic as a broker registers it. Deeply immutable.
 *
 * @param name of the topic
 * @param readQueues the number of queues to consume from
 * @param writeQueues the number of queues to send to
 * @param permission bits of {@link Permission}
 * @param sysFlag bit 0 unit topic, bit 1 has a unit subscription; not carried by the deflated body form
 * @param order whether the topic is ordered; not carried by the deflated body form
 * @param filterType name of Apache RocketMQ's {@code TopicFilterType}, usually {@code SINGLE_TAG}
 * @param attributes free-form attributes
 */
public record TopicConfig(
        String name,
        int readQueues,
        int writeQueues,
        int permission,
        int sysFlag,
        boolean order,
        String filterType,
        Map<String, String> attributes) {
    public TopicConfig {
        attributes = Map.copyOf(attributes);
    }

    /** Returns a copy with another {@link #permission}. */
    public TopicConfig withPermission(int other) {
        return new TopicConfig(name, readQueues, writeQueues, other, sysFlag, order, filterType, attributes);
    }

    /** Returns a copy with another {@link #order}. */
    public TopicConfig withOrder(boolean other) {
        return new TopicConfig(name, readQueues, writeQueues, permission, sysFlag, other, filterType, attributes);
    }

    /** Returns a copy with other {@link #attributes}. */
    public TopicConfig withAttributes(Map<String, String> others) {
        return new TopicConfig(name, readQueues, writeQueues, permission, sysFlag, order, filterType, others);
    }
}
