package io.pharos.admin.internal.group;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Sharing;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.retry.RetryPolicy;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a command gives a group. Those that are null, and attributes that are not named, stay as they are.
 *
 * @param ordered whether gRPC consumers receive each queue in order
 * @param removed the names of attributes
 * @param declaration stored with the settings, if the change comes from an application's declaration
 */
public record GroupChange(
        @Nullable Integer maxRetries,
        @Nullable Boolean ordered,
        Map<String, String> attributes,
        Set<String> removed,
        @Nullable GroupRecord declaration) {
    public GroupChange(
            @Nullable Integer maxRetries,
            @Nullable Boolean ordered,
            Map<String, String> attributes,
            Set<String> removed) {
        this(maxRetries, ordered, attributes, removed, null);
    }

    public GroupChange(@Nullable Integer maxRetries, @Nullable Boolean ordered, Map<String, String> attributes) {
        this(maxRetries, ordered, attributes, Set.of());
    }

    /** Adds a backoff as people write it. Null changes nothing, and {@code default} removes the group's. */
    public GroupChange withBackoff(@Nullable String text) {
        if (text == null) {
            return this;
        }
        if (attributes.containsKey(RetryBackoff.ATTRIBUTE) || removed.contains(RetryBackoff.ATTRIBUTE)) {
            throw AdminException.invalid(
                    "the backoff is given twice; leave out the attribute " + RetryBackoff.ATTRIBUTE);
        }
        Map<String, String> set = new TreeMap<>(attributes);
        Set<String> unset = new TreeSet<>(removed);
        if (text.equals(RetryBackoff.DEFAULT)) {
            unset.add(RetryBackoff.ATTRIBUTE);
        } else {
            set.put(RetryBackoff.ATTRIBUTE, checkedBackoff(text));
        }
        return new GroupChange(maxRetries, ordered, set, unset, declaration);
    }

    private static String checkedBackoff(String text) {
        try {
            return RetryBackoff.parse(text).text();
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    /** Whether it names no setting. */
    public boolean isEmpty() {
        return maxRetries == null && ordered == null && attributes.isEmpty() && removed.isEmpty();
    }

    /** The options of {@code pharos group update} that set the same values. */
    public String options() {
        return Stream.of(
                        Stream.ofNullable(maxRetries).map(count -> "--max-retries " + count),
                        Stream.ofNullable(ordered).map(on -> on ? "--ordered" : "--no-ordered"),
                        new TreeMap<>(attributes).entrySet().stream().map(each -> "--attribute " + each))
                .flatMap(options -> options)
                .collect(Collectors.joining(" "));
    }

    void check() {
        if (!Collections.disjoint(attributes.keySet(), removed)) {
            throw AdminException.invalid("an attribute cannot be both set and removed");
        }
        if (maxRetries != null && maxRetries < 0) {
            throw AdminException.invalid("the number of retries must not be negative");
        }
    }

    void store(BrokerClient broker, GroupConfig before) {
        Map<String, String> changes = new HashMap<>(attributes);
        removed.stream().filter(before.attributes()::containsKey).forEach(name -> changes.put("-" + name, ""));
        GroupConfig edited = preview(before).withAttributes(changes);
        GroupConfig request = declaration == null ? edited : declaration.addTo(edited);
        LaneAdmin.whileHandingBack(broker, LaneSettings.leavesBase(before, preview(before)), () -> {
            if (maxRetries == null) {
                broker.putGroup(request);
            } else {
                broker.putGroup(request, maxRetries);
            }
        });
    }

    /** A group's order and attributes after the change, unchecked. */
    GroupConfig preview(GroupConfig before) {
        Map<String, String> after = new HashMap<>(before.attributes());
        after.putAll(attributes);
        after.keySet().removeAll(removed);
        return before.withAttributes(after)
                .withOrder(Objects.requireNonNullElse(ordered, before.consumeMessageOrderly()));
    }

    /** Throws unless some broker has each attribute that is to be removed, which catches a misspelled name. */
    void requireRemovable(Collection<GroupConfig> stored) {
        for (String name : removed) {
            if (!name.equals(RetryBackoff.ATTRIBUTE)
                    && stored.stream().noneMatch(group -> group.attributes().containsKey(name))) {
                throw AdminException.rejected(
                        "the group has no attribute '" + Quoted.bounded(name) + "'; see 'pharos group describe'");
            }
        }
    }

    /** Throws unless a group has these settings. */
    void requireEqualTo(GroupConfig existing) {
        if (maxRetries != null && maxRetries != existing.retryMaxTimes()) {
            throw AdminException.rejected("already exists with " + existing.retryMaxTimes() + " retries");
        }
        if (ordered != null && ordered != existing.consumeMessageOrderly()) {
            throw AdminException.rejected(
                    "already exists " + (ordered ? "without" : "with") + " order; run 'pharos group update "
                            + existing.name() + (ordered ? " --ordered'" : " --no-ordered'"));
        }
        if (!existing.attributes().entrySet().containsAll(attributes.entrySet())
                || !Collections.disjoint(existing.attributes().keySet(), removed)) {
            throw AdminException.rejected(
                    "already exists with the attributes " + existing.attributes() + "; run 'pharos group update'");
        }
    }

    /** Apache RocketMQ 4.9 keeps neither attributes nor the order, so only the retry policy is compared. */
    boolean isStoredIn(@Nullable GroupConfig group) {
        String backoff = attributes.get(RetryBackoff.ATTRIBUTE);
        return group != null
                && (maxRetries == null || maxRetries == group.retryMaxTimes())
                && (backoff == null || backoff.equals(group.attributes().get(RetryBackoff.ATTRIBUTE)));
    }

    /** A broker that lacks the group creates it, because consumers create theirs only on the brokers that they use. */
    Sharing shared() {
        return Sharing.of(CatalogKind.GROUP)
                .in(ChangeTag.Mode.ENSURE)
                .setting(Stream.of(
                                Stream.ofNullable(maxRetries)
                                        .flatMap(given -> Stream.of("retryMaxTimes", RetryPolicy.LIMIT_MEMBER)),
                                Stream.ofNullable(ordered).map(given -> "consumeMessageOrderly"),
                                Stream.ofNullable(declaration).map(given -> GroupRecord.MEMBER),
                                Stream.concat(attributes.keySet().stream(), removed.stream())
                                        .map(ChangeTag::fieldOfAttribute))
                        .flatMap(names -> names)
                        .toList());
    }

    /** Null if a broker will refuse the creation, and so must not get it from another one. */
    @Nullable
    Sharing sharedCreation(List<GroupConfig> existing) {
        try {
            existing.forEach(this::requireEqualTo);
            return existing.isEmpty() ? shared().in(ChangeTag.Mode.CREATE) : shared();
        } catch (AdminException conflict) {
            return null;
        }
    }
}
