package io.pharos.protocol.broker;

import static io.pharos.protocol.internal.lane.LaneSettings.CLOSED;
import static io.pharos.protocol.internal.lane.LaneSettings.IDLE_SECONDS;
import static io.pharos.protocol.internal.lane.LaneSettings.MATCH;
import static io.pharos.protocol.internal.lane.LaneSettings.OF;
import static io.pharos.protocol.internal.lane.LaneSettings.PERCENT;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the attributes of a lane against each other. */
final class LaneAttributes {
    private static final Pattern GROUP = Pattern.compile("[%|\\w-]{1,120}");
    private static final Pattern PROPERTY_AND_VALUE =
            Pattern.compile("[^=\\s\\p{Cntrl}]{1,128}=(?! )\\P{Cntrl}{1,128}(?<! )");

    private LaneAttributes() {}

    /** Why a group cannot have these attributes, with the remedy; null if it can. */
    static @Nullable String problemOf(String group, Map<String, String> attributes) {
        String base = attributes.get(OF);
        if (base == null) {
            return Stream.of(MATCH, PERCENT, IDLE_SECONDS, CLOSED)
                    .filter(attributes::containsKey)
                    .findFirst()
                    .map(name -> name + " applies only to a lane; name its base group in " + OF)
                    .orElse(null);
        }
        if (base.equals(group) || !GROUP.matcher(base).matches()) {
            return OF + " must be the name of another consumer group";
        }
        String match = attributes.get(MATCH);
        if ((match != null) == attributes.containsKey(PERCENT)) {
            return "a lane needs either " + MATCH + "=PROPERTY=VALUE or " + PERCENT + "=N, and not both";
        }
        return match == null || PROPERTY_AND_VALUE.matcher(match).matches()
                ? null
                : MATCH
                        + " must be PROPERTY=VALUE, such as env=gray, each with 1 to 128 characters and no spaces around it";
    }
}
