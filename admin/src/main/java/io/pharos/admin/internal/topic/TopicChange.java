package io.pharos.admin.internal.topic;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.lifetime.TopicHold;
import io.pharos.protocol.internal.storage.ReserveTime;
import io.pharos.protocol.route.TopicConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Topic settings to apply. A null value keeps the current setting, or the default for a new topic.
 *
 * @param removed the names of the attributes to remove
 * @param confirmed the catalog's fields for which the operator has agreed to lose messages, also on a group that is down
 */
public record TopicChange(
        @Nullable Integer readQueues,
        @Nullable Integer writeQueues,
        @Nullable Integer permission,
        @Nullable Boolean ordered,
        Map<String, String> attributes,
        Set<String> removed,
        List<String> confirmed) {
    public static final int MAX_QUEUES = 65_535;

    public TopicChange {
        checkQueues(readQueues);
        checkQueues(writeQueues);
    }

    public TopicChange(
            @Nullable Integer readQueues,
            @Nullable Integer writeQueues,
            @Nullable Integer permission,
            @Nullable Boolean ordered,
            Map<String, String> attributes) {
        this(readQueues, writeQueues, permission, ordered, attributes, Set.of(), List.of());
    }

    /** With what the operator was asked, and has agreed to. */
    public TopicChange confirming(boolean hidesQueues, boolean expiresMessages) {
        List<String> fields = Stream.concat(
                        Stream.of(ChangeTag.READ_QUEUES).filter(field -> hidesQueues),
                        Stream.of(ChangeTag.RETENTION).filter(field -> expiresMessages))
                .toList();
        return new TopicChange(readQueues, writeQueues, permission, ordered, attributes, removed, fields);
    }

    public TopicChange removing(Set<String> names) {
        if (names.contains(ReserveTime.ATTRIBUTE)) {
            throw AdminException.invalid("removing the retention can expire messages; use --retention default");
        }
        if (!Collections.disjoint(names, attributes.keySet())) {
            throw AdminException.invalid("an attribute cannot be set and removed at once; give it only once");
        }
        return new TopicChange(readQueues, writeQueues, permission, ordered, attributes, Set.copyOf(names), confirmed);
    }

    /** The attributes of the request that changes a topic. */
    Map<String, String> editsOf(TopicConfig topic) {
        Map<String, String> edits = new TreeMap<>(attributes);
        removed.stream().filter(topic.attributes()::containsKey).forEach(name -> edits.put("-" + name, ""));
        return edits;
    }

    public boolean isEmpty() {
        return equals(new TopicChange(null, null, null, null, Map.of()));
    }

    /** Throws if it would leave more write queues than read queues. */
    public TopicConfig applyTo(TopicConfig topic) {
        Map<String, String> merged = new TreeMap<>(topic.attributes());
        merged.putAll(attributes);
        merged.keySet().removeAll(removed);
        TopicConfig changed = new TopicConfig(
                topic.name(),
                requireNonNullElse(readQueues, topic.readQueues()),
                requireNonNullElse(writeQueues, topic.writeQueues()),
                requireNonNullElse(permission, topic.permission()),
                topic.sysFlag(),
                requireNonNullElse(ordered, topic.order()),
                topic.filterType(),
                merged);
        if ((readQueues != null || writeQueues != null) && changed.writeQueues() > changed.readQueues()) {
            throw AdminException.invalid(changed.writeQueues()
                    + " write queues need at least as many read queues, or some messages are never consumed");
        }
        if (TopicHold.of(topic) != null
                && (removed.contains(TopicHold.GROUPS_ATTRIBUTE) || removed.contains(TopicHold.MAX_AGE_ATTRIBUTE))) {
            throw AdminException.invalid("topic " + topic.name()
                    + " keeps unread messages; end that with --keep-max-age off before you remove its attributes");
        }
        return changed;
    }

    boolean hasQueuesAndPermissionOf(TopicConfig topic) {
        return (readQueues == null || readQueues == topic.readQueues())
                && (writeQueues == null || writeQueues == topic.writeQueues())
                && (permission == null || permission == topic.permission());
    }

    private static void checkQueues(@Nullable Integer count) {
        if (count != null && (count < 1 || count > MAX_QUEUES)) {
            throw AdminException.invalid("the number of queues must be 1 to " + MAX_QUEUES + ", not " + count);
        }
    }

    /** The names of the settings that it gives. */
    List<String> fields() {
        return Stream.of(
                        Stream.ofNullable(readQueues).map(given -> ChangeTag.READ_QUEUES),
                        Stream.ofNullable(writeQueues).map(given -> "writeQueueNums"),
                        Stream.ofNullable(permission).map(given -> "perm"),
                        Stream.ofNullable(ordered).map(given -> "order"),
                        Stream.concat(attributes.keySet().stream(), removed.stream())
                                .map(ChangeTag::fieldOfAttribute),
                        confirmed.stream().map(field -> ChangeTag.CONFIRMED + field))
                .flatMap(names -> names)
                .toList();
    }
}
