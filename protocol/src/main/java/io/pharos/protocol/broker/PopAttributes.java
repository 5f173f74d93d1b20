package io.pharos.protocol.broker;

import static io.pharos.protocol.internal.keys.PopMode.BROADCAST;
import static io.pharos.protocol.internal.keys.PopMode.KEY_PROPERTY;
import static io.pharos.protocol.internal.keys.PopMode.MAX_INFLIGHT;
import static io.pharos.protocol.internal.keys.PopMode.ORDERING_KEY;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The combinations of keys and broadcasts that a group may have. */
final class PopAttributes {
    private static final int MAX_PROPERTY_CHARS = 128;

    private PopAttributes() {}

    /** Why a group's settings cannot work together, with the remedy; null if they can. */
    static @Nullable String problemOf(Map<String, String> attributes, boolean ordered) {
        boolean hasKeys = attributes.containsKey(MAX_INFLIGHT);
        boolean broadcast = "true".equals(attributes.get(BROADCAST));
        String property = attributes.getOrDefault(KEY_PROPERTY, ORDERING_KEY);
        if (property.isEmpty()
                || property.length() > MAX_PROPERTY_CHARS
                || !property.equals(property.strip())
                || property.chars().anyMatch(Character::isISOControl)) {
            return KEY_PROPERTY + " must be the name of a message property, such as tenant, with 1 to "
                    + MAX_PROPERTY_CHARS + " characters and no spaces around it";
        }
        if (attributes.containsKey(KEY_PROPERTY) && !hasKeys) {
            return KEY_PROPERTY + " has no effect without " + MAX_INFLIGHT + "; set both, or remove both";
        }
        if (hasKeys && broadcast) {
            return MAX_INFLIGHT + " cannot be combined with " + BROADCAST
                    + "; for a broadcast in order, make the group ordered instead";
        }
        if ((hasKeys || broadcast) && attributes.containsKey(LiteGroup.BIND_TOPIC)) {
            return (broadcast ? BROADCAST : MAX_INFLIGHT) + " does not apply to lite topics; use a group without "
                    + LiteGroup.BIND_TOPIC;
        }
        return ordered && hasKeys && !("1".equals(attributes.get(MAX_INFLIGHT)) && property.equals(ORDERING_KEY))
                ? "an ordered group keeps its order only with " + MAX_INFLIGHT + "=1 and without " + KEY_PROPERTY
                        + "; use that, or make the group unordered"
                : null;
    }
}
