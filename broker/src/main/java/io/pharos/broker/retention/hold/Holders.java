package io.pharos.broker.retention.hold;

import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.offset.Offsets;
import io.pharos.broker.state.offset.RetryTopics;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GroupTable;
import io.pharos.protocol.internal.lane.LaneSettings;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which groups hold which topics. A name without a group holds nothing, so the deletion of a group ends its holds. Thread-safe; never blocks. */
final class Holders {
    private final Topics topics;
    private final Groups groups;
    private final RetryTopics retryTopics;
    private final Map<String, TopicHold> byTopic = new ConcurrentHashMap<>();
    private volatile Lanes lanes = new Lanes(null, Map.of());

    /** A group's hold on a topic, which may be one of its retry topics. */
    record Holder(String group, String topic, long maxAgeMillis, boolean isLane) {}

    /** The lanes by their base group, in one version of the table. */
    private record Lanes(@Nullable GroupTable table, Map<String, List<String>> byBase) {}

    /** Follows the topics' attributes from now on. */
    Holders(Topics topics, Groups groups, Offsets offsets) {
        this.topics = topics;
        this.groups = groups;
        retryTopics = new RetryTopics(offsets::topicsOf, topic -> topics.find(topic) != null, groups::contains);
        topics.onChange(this::changed);
        topics.all().keySet().forEach(this::changed);
    }

    private void changed(String topic) {
        byTopic.compute(topic, (same, before) -> TopicHold.of(topics.find(topic)));
    }

    /** By topic, as they are configured. */
    Map<String, TopicHold> configured() {
        return new TreeMap<>(byTopic);
    }

    /** Whether a topic's hold names a group. */
    boolean isNamed(String group, String topic) {
        TopicHold hold = byTopic.get(topic);
        return hold != null && hold.groups().contains(group);
    }

    boolean exists(String group) {
        return groups.contains(group);
    }

    /** A group's lanes hold too, because its own offset passes their messages. */
    List<Holder> all() {
        List<Holder> all = new ArrayList<>();
        Map<String, Long> retryAges = new TreeMap<>();
        byTopic.forEach((topic, hold) -> {
            for (String named : hold.groups()) {
                for (String group : withLanes(named)) {
                    all.add(new Holder(group, topic, hold.maxAgeMillis(), !group.equals(named)));
                    retryAges.merge(group, hold.maxAgeMillis(), Math::max);
                }
            }
        });
        retryAges.forEach((group, age) ->
                retryTopics.of(group).forEach(retries -> all.add(new Holder(group, retries, age, false))));
        return all;
    }

    /** 0 unless the group holds the topic. */
    long maxAgeMillis(String group, String topic) {
        Collection<TopicHold> holds = topic.startsWith(Names.RETRY) && retryTopics.belongsTo(group, topic)
                ? byTopic.values()
                : Stream.ofNullable(byTopic.get(topic)).toList();
        return holds.stream()
                .filter(hold -> hold.groups().stream()
                        .anyMatch(named -> withLanes(named).contains(group)))
                .mapToLong(TopicHold::maxAgeMillis)
                .max()
                .orElse(0);
    }

    private List<String> withLanes(String group) {
        return !groups.contains(group)
                ? List.of()
                : Stream.concat(Stream.of(group), lanesByBase().getOrDefault(group, List.of()).stream())
                        .toList();
    }

    @SuppressWarnings("ReferenceEquality") // A table is immutable, and comparing two would take as long as the scan.
    private Map<String, List<String>> lanesByBase() {
        GroupTable table = groups.table();
        Lanes known = lanes;
        if (known.table != table) {
            Map<String, List<String>> byBase = new HashMap<>();
            table.groups().forEach((name, group) -> {
                String base = group.attributes().get(LaneSettings.OF);
                if (base != null) {
                    byBase.computeIfAbsent(base, absent -> new ArrayList<>()).add(name);
                }
            });
            known = new Lanes(table, byBase);
            lanes = known;
        }
        return known.byBase;
    }
}
