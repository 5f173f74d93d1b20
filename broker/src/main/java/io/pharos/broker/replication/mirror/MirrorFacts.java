package io.pharos.broker.replication.mirror;

import io.pharos.protocol.internal.mirror.ActiveRegion;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a group's log says about its regions. Immutable.
 *
 * @param seal the latest; null if there has been none
 * @param startedTerm the latest term whose master has done the work of a promotion
 * @param syncedTerm the latest term in which a standby has caught up; negative for none
 * @param standbys by address, of both regions
 */
public record MirrorFacts(@Nullable Seal seal, long startedTerm, long syncedTerm, SortedMap<String, Known> standbys) {
    public static final MirrorFacts NONE = new MirrorFacts(null, 0, -1, Collections.emptySortedMap());

    /** The record after which no master of an earlier term writes. It grants a region its term. */
    public record Seal(ActiveRegion next, long offset) {}

    /** A replica that has followed a master as a standby, and the feature level that it last reported. */
    public record Known(String region, int featureLevel) {}

    /** The standbys of the other region. */
    public SortedMap<String, Known> outside(String region) {
        SortedMap<String, Known> others = new TreeMap<>(standbys);
        others.values().removeIf(known -> known.region.equals(region));
        return others;
    }
}
