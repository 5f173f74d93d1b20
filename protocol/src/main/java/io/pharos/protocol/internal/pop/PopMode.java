package io.pharos.protocol.internal.pop;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.LiteGroup;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a group's attributes divide the messages among its pop consumers.
 *
 * @param maxInflight the most unacknowledged messages of a key; 0 if the group ignores keys
 * @param keyProperty the property that holds a message's key
 * @param broadcast whether each client receives every message
 */
public record PopMode(int maxInflight, String keyProperty, boolean broadcast) {
    public static final String MAX_INFLIGHT = "key.max.inflight";
    public static final String KEY_PROPERTY = "key.property";
    public static final String BROADCAST = "pop.broadcast";

    /** The message group of the gRPC SDKs, and the ordering key of Pharos's client. */
    public static final String ORDERING_KEY = "__SHARDINGKEY";

    public static final int MAX_INFLIGHT_LIMIT = 1_000_000;
    public static final int FEATURE_LEVEL = 6;

    /** After this time without a request, a client no longer counts as receiving a broadcast. */
    public static final Duration SILENCE = Duration.ofMinutes(2);

    public static final PopMode DEFAULT = new PopMode(0, ORDERING_KEY, false);

    private static final int MAX_PROPERTY_CHARS = 128;

    /** The default for a group that does not exist. */
    public static PopMode of(@Nullable GroupConfig group) {
        return group == null || group.attributes().isEmpty() ? DEFAULT : of(group.attributes());
    }

    /** A value that no broker would have accepted, as in a file that was edited, counts as absent. */
    public static PopMode of(Map<String, String> attributes) {
        int limit;
        try {
            limit = Math.max(0, Integer.parseInt(attributes.getOrDefault(MAX_INFLIGHT, "0")));
        } catch (NumberFormatException invalid) {
            limit = 0;
        }
        return new PopMode(
                limit, attributes.getOrDefault(KEY_PROPERTY, ORDERING_KEY), "true".equals(attributes.get(BROADCAST)));
    }

    /** Whether a group's gRPC consumers receive each queue in order. Order per key replaces that. */
    public static boolean ordersQueues(@Nullable GroupConfig group) {
        return group != null && group.consumeMessageOrderly() && !of(group).hasKeys();
    }

    public boolean hasKeys() {
        return maxInflight > 0;
    }

    /** Whether the messages of one ordering key arrive in order, whatever the consumer asks for. */
    public boolean keepsOrder() {
        return maxInflight == 1 && keyProperty.equals(ORDERING_KEY);
    }

    /** Why a group's settings cannot work together, with the remedy; null if they can. */
    public static @Nullable String problemOf(Map<String, String> attributes, boolean ordered) {
        PopMode mode = of(attributes);
        String property = mode.keyProperty;
        if (property.isEmpty()
                || property.length() > MAX_PROPERTY_CHARS
                || !property.equals(property.strip())
                || property.chars().anyMatch(Character::isISOControl)) {
            return KEY_PROPERTY + " must be the name of a message property, such as tenant, with 1 to "
                    + MAX_PROPERTY_CHARS + " characters and no spaces around it";
        }
        if (attributes.containsKey(KEY_PROPERTY) && !mode.hasKeys()) {
            return KEY_PROPERTY + " has no effect without " + MAX_INFLIGHT + "; set both, or remove both";
        }
        if (mode.hasKeys() && mode.broadcast) {
            return MAX_INFLIGHT + " cannot be combined with " + BROADCAST
                    + "; for a broadcast in order, make the group ordered instead";
        }
        if ((mode.hasKeys() || mode.broadcast) && attributes.containsKey(LiteGroup.BIND_TOPIC)) {
            return (mode.broadcast ? BROADCAST : MAX_INFLIGHT) + " does not apply to lite topics; use a group without "
                    + LiteGroup.BIND_TOPIC;
        }
        return ordered && mode.hasKeys() && !mode.keepsOrder()
                ? "an ordered group keeps its order only with " + MAX_INFLIGHT + "=1 and without " + KEY_PROPERTY
                        + "; use that, or make the group unordered"
                : null;
    }
}
