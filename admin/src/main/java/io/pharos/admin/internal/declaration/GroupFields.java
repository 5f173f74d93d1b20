package io.pharos.admin.internal.declaration;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.lane.LaneSettings;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The settings of a group that an application can declare, as one map. A setting that has its default is absent. */
final class GroupFields {
    static final String RETRIES = "retryMaxTimes";
    static final String ORDER = "consumeMessageOrderly";
    static final String BASE = ofAttribute(LaneSettings.OF);

    /** A lane has only one of these. */
    static final Set<String> LANE_RULES = Set.of(ofAttribute(LaneSettings.MATCH), ofAttribute(LaneSettings.PERCENT));

    private GroupFields() {}

    static Map<String, String> of(GroupConfig group) {
        return of(group.retryMaxTimes(), group.consumeMessageOrderly(), group.attributes());
    }

    static Map<String, String> of(int maxRetries, boolean ordered, Map<String, String> attributes) {
        Map<String, String> fields = new TreeMap<>();
        attributes.forEach((name, value) -> fields.put(ofAttribute(name), value));
        if (maxRetries != GroupConfig.of("defaults").retryMaxTimes()) {
            fields.put(RETRIES, Integer.toString(maxRetries));
        }
        if (ordered) {
            fields.put(ORDER, "true");
        }
        return fields;
    }

    static String ofAttribute(String name) {
        return ChangeTag.ATTRIBUTE + name;
    }

    /** The attributes among some fields, by their own names. */
    static Map<String, String> attributesIn(Map<String, String> fields) {
        Map<String, String> attributes = new TreeMap<>();
        fields.forEach((field, value) -> {
            if (field.startsWith(ChangeTag.ATTRIBUTE)) {
                attributes.put(field.substring(ChangeTag.ATTRIBUTE.length()), value);
            }
        });
        return attributes;
    }

    static boolean isOfLane(String field) {
        return field.startsWith(ofAttribute("lane."));
    }
}
