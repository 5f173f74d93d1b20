package io.pharos.protocol.internal.pause;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneSettings;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The attribute of a consumer group whose consumers get no messages. */
public final class GroupPause {
    public static final String ATTRIBUTE = "consume.paused";

    /** The producer group of a dead letter that an application has asked for. A pause does not refuse it. */
    public static final String REQUESTED_LETTERS = "PHAROS_DEAD_LETTER";

    /** The first pause raises the broker group to this level. */
    public static final int FEATURE_LEVEL = 6;

    private GroupPause() {}

    /** False for null, which is a group that does not exist. */
    public static boolean isPaused(@Nullable GroupConfig group) {
        return group != null && "true".equals(group.attributes().get(ATTRIBUTE));
    }

    /** Whether a group gets no messages: it is paused, or it is a lane of a paused group. */
    public static boolean appliesTo(String group, Function<String, @Nullable GroupConfig> groups) {
        GroupConfig own = groups.apply(group);
        String base = own == null ? null : own.attributes().get(LaneSettings.OF);
        return isPaused(own) || (base != null && isPaused(groups.apply(base)));
    }

    /** A copy of some attributes, with or without the pause. */
    public static Map<String, String> with(Map<String, String> attributes, boolean paused) {
        Map<String, String> copy = new TreeMap<>(attributes);
        copy.compute(ATTRIBUTE, (name, before) -> paused ? "true" : null);
        return copy;
    }
}
