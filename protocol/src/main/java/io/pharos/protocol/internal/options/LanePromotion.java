package io.pharos.protocol.internal.options;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.lane.LaneInheritance;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.pause.GroupPause;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The attributes of a lane that becomes an ordinary group. */
public final class LanePromotion {
    /** The header field of a request to change a group, whose sender wants no inherited attributes added. */
    public static final String EXACT_FIELD = "pharosExactAttributes";

    private LanePromotion() {}

    /** The inherited attributes that a lane keeps when a change removes {@code lane.of}. If the change contradicts them, it keeps only a pause. */
    public static Map<String, String> keptAfter(
            GroupConfig lane, Function<String, @Nullable GroupConfig> groups, GroupConfig changed) {
        Map<String, String> inherited =
                new TreeMap<>(LaneInheritance.keptBy(lane, groups).attributes());
        inherited.entrySet().removeAll(lane.attributes().entrySet());
        Map<String, String> all = new TreeMap<>(inherited);
        all.putAll(changed.attributes());
        if (Conflict.among(Option.of(changed.withAttributes(all))).isPresent()) {
            inherited.keySet().retainAll(Set.of(GroupPause.ATTRIBUTE));
        }
        return inherited;
    }

    /** Adds the attributes of {@link #keptAfter} to a request that removes {@code lane.of}, unless it names them. Its attributes are changes. */
    public static GroupConfig addTo(GroupConfig request, Function<String, @Nullable GroupConfig> groups) {
        GroupConfig lane = groups.apply(request.name());
        if (lane == null || !request.attributes().containsKey("-" + LaneSettings.OF)) {
            return request;
        }
        Map<String, String> edits = keptAfter(lane, groups, request.following(lane));
        request.attributes().keySet().forEach(edit -> edits.remove(edit.replaceFirst("^[+-]", "")));
        edits.putAll(request.attributes());
        return request.withAttributes(edits);
    }
}
