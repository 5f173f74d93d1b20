package io.pharos.admin.internal.group;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Filters and sorts the list of groups. An unknown lag or age counts as 0.
 *
 * @param state null for any
 */
public record GroupSelection(Sort sort, @Nullable State state, long minLag, Duration minAge) {
    public static final GroupSelection ALL = new GroupSelection(Sort.NAME, null, 0, Duration.ZERO);

    /** Apart from names, the worst comes first. */
    public enum Sort {
        NAME,
        LAG,
        AGE,
        STATE
    }

    /** In the order of sorting. */
    public enum State {
        /** The group has findings. */
        ATTENTION,
        PAUSED,
        OFFLINE,
        ONLINE;

        static State of(GroupAdmin.Summary group) {
            if (group.paused()) {
                return PAUSED;
            }
            return group.findings() > 0 ? ATTENTION : group.members() > 0 ? ONLINE : OFFLINE;
        }

        /** Scripts delete offline groups, so that state has none that is paused or needs attention. */
        boolean includes(GroupAdmin.Summary group) {
            return this == ONLINE ? group.members() > 0 : of(group) == this;
        }
    }

    public List<GroupAdmin.Summary> apply(List<GroupAdmin.Summary> groups) {
        Comparator<GroupAdmin.Summary> order = switch (sort) {
            case NAME -> Comparator.comparing(GroupAdmin.Summary::name);
            case LAG -> Comparator.comparingLong(GroupSelection::lag).reversed();
            case AGE -> Comparator.comparing(GroupSelection::age).reversed();
            case STATE -> Comparator.comparing(State::of);
        };
        return groups.stream()
                .filter(group -> (state == null || state.includes(group))
                        && lag(group) >= minLag
                        && age(group).compareTo(minAge) >= 0)
                .sorted(order)
                .toList();
    }

    private static long lag(GroupAdmin.Summary group) {
        return Objects.requireNonNullElse(group.lag(), 0L);
    }

    private static Duration age(GroupAdmin.Summary group) {
        return Duration.ofMillis(Objects.requireNonNullElse(group.ageMillis(), 0L));
    }
}
