package io.pharos.admin.internal.mirror;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Role;
import io.pharos.protocol.internal.mirror.GetMirrorStatus.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a broker group in both regions, as they describe themselves.
 *
 * @param statuses of those that responded, by address
 * @param failures why the others did not, by address
 * @param atControllers the group as each responding controller has it; empty if none was asked
 */
public record Mirror(
        String name,
        SortedMap<String, Status> statuses,
        SortedMap<String, AdminException> failures,
        List<GetSyncStateData.Group> atControllers) {
    /** The active region, by the latest term that any replica knows; null if none knows one. */
    public @Nullable ActiveRegion active() {
        return statuses.values().stream()
                .map(status -> status.report().active())
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(ActiveRegion::term))
                .orElse(null);
    }

    public boolean isActive(String region) {
        ActiveRegion active = active();
        return active != null && active.name().equals(region);
    }

    /** The latest term at the controllers of the region that is not this one; -1 if none of them responded. */
    long termOutside(String region) {
        Set<String> own = in(region).keySet();
        return atControllers.stream()
                .filter(group -> group.replicas().stream().noneMatch(replica -> own.contains(replica.address())))
                .mapToLong(group -> ActiveRegion.termOf(group.masterEpoch()))
                .max()
                .orElse(-1);
    }

    /** Whether the other region was promoted, and only its controllers know that. */
    public boolean isSuperseded() {
        ActiveRegion active = active();
        return active != null
                && movingTo() == null
                && !in(active.name()).isEmpty()
                && termOutside(active.name()) > active.term();
    }

    /** The region for which the active one has sealed its log; null if no switch is under way. */
    public @Nullable String movingTo() {
        return statuses.values().stream()
                .filter(status -> Objects.equals(status.report().active(), active())
                        && !status.movingTo().isEmpty())
                .map(Status::movingTo)
                .findFirst()
                .orElse(null);
    }

    /** The active region's master with its address, if it responded. */
    public Optional<Map.Entry<String, Status>> master() {
        return statuses.entrySet().stream()
                .filter(entry -> entry.getValue().role() == Role.MASTER
                        && isActive(entry.getValue().report().region()))
                .max(Comparator.comparingLong(entry -> entry.getValue().report().masterEpoch()));
    }

    /** The standbys as the master sees them, with those that are down. */
    public List<GetMirrorStatus.Standby> standbys() {
        return master().map(master -> master.getValue().standbys()).orElse(List.of());
    }

    /** The responding replicas of a region, by address. */
    public SortedMap<String, Status> in(String region) {
        SortedMap<String, Status> own = new TreeMap<>(statuses);
        own.values().removeIf(status -> !status.report().region().equals(region));
        return own;
    }

    /** The names of the regions, also of one in which no replica responded. */
    public Set<String> regions() {
        Set<String> names = new TreeSet<>();
        statuses.values().forEach(status -> names.add(status.report().region()));
        standbys().forEach(standby -> names.add(standby.region()));
        Stream.ofNullable(active()).forEach(region -> names.add(region.name()));
        return names;
    }

    /** The controllers of a region's responding replicas. */
    public List<String> controllers(String region) {
        return in(region).values().stream()
                .flatMap(status -> status.controllers().stream())
                .distinct()
                .toList();
    }

    /** Throws unless a replica of the region responded. */
    void requireRegion(String region) {
        if (!regions().contains(region)) {
            throw AdminException.notFound(
                    "region", region, regions(), name + " has replicas in " + String.join(" and ", regions()));
        }
        if (in(region).isEmpty()) {
            throw AdminException.rejected(
                    "no replica of " + name + " in region " + region + " responds; start them. Nothing was changed");
        }
    }
}
