package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Quoted;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a group that consumes lite topics. Source: Apache RocketMQ's {@code SubscriptionGroupAttributes}.
 *
 * @param topic the one parent topic that it consumes
 * @param exclusive whether a new subscriber of a name evicts the others
 * @param resetOnEviction whether an eviction moves the group back to the name's first message
 * @param resetOnUnsubscribe the same when a client unsubscribes
 * @param quota names for each client
 * @param wildcard whether its members receive all names without a subscription
 */
public record LiteGroup(
        String topic,
        boolean exclusive,
        boolean resetOnEviction,
        boolean resetOnUnsubscribe,
        int quota,
        boolean wildcard) {
    public static final String BIND_TOPIC = "lite.bind.topic";
    public static final String MODEL = "lite.sub.model";
    public static final String RESET_ON_EVICTION = "lite.sub.reset.offset.exclusive";
    public static final String RESET_ON_UNSUBSCRIBE = "lite.sub.reset.offset.unsubscribe";
    public static final String QUOTA = "lite.sub.client.quota";
    public static final String MAX_EVENTS = "lite.sub.client.max.event.cnt";
    public static final String WILDCARD = "lite.sub.wildcard";

    private static final int DEFAULT_QUOTA = 2_000;

    /** Null for no group, or one that is not bound to a parent topic. */
    public static @Nullable LiteGroup of(@Nullable GroupConfig group) {
        String topic = group == null ? null : group.attributes().get(BIND_TOPIC);
        if (group == null || topic == null || topic.isEmpty()) {
            return null;
        }
        Map<String, String> attributes = group.attributes();
        String quota = attributes.get(QUOTA);
        return new LiteGroup(
                topic,
                "Exclusive".equals(attributes.get(MODEL)),
                Boolean.parseBoolean(attributes.get(RESET_ON_EVICTION)),
                Boolean.parseBoolean(attributes.get(RESET_ON_UNSUBSCRIBE)),
                quota != null && isCount(quota) ? Integer.parseInt(quota) : DEFAULT_QUOTA,
                attributes.containsKey(WILDCARD));
    }

    /** Why a group cannot consume the lite topics of a parent. */
    public static String notBound(String group, String topic) {
        return "group[" + Quoted.bounded(group) + "] does not consume the lite topics of topic[" + Quoted.bounded(topic)
                + "]; use a group with the attribute " + BIND_TOPIC + "=" + Quoted.bounded(topic);
    }

    private static boolean isCount(String text) {
        return text.matches("\\d{1,10}") && Long.parseLong(text) <= Integer.MAX_VALUE;
    }
}
