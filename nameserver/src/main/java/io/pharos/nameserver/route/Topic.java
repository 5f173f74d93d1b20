package io.pharos.nameserver.route;

import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.QueueMapping;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A published topic with all data for its route response. Deeply immutable: a change creates a new instance, so derived
 * data is valid as long as its instance is current. An instance with a different response has a higher revision.
 *
 * <p>It uses three parallel arrays instead of maps, and shared queue data, because a name server holds hundreds of
 * thousands of entries.
 */
final class Topic {
    /** The estimated heap usage of one group's entry. */
    static final long ENTRY_BYTES = 50;

    private static final long OWN_BYTES = 200;
    private static final long MAPPING_BYTES = 150;
    private static final long MAPPED_QUEUE_BYTES = 70;

    private static final Group[] NO_GROUPS = {};
    private static final QueueData[] NO_QUEUES = {};

    private final String name;
    private final long revision;
    private final Group[] groups;
    private final QueueData[] queues;
    private final @Nullable QueueMapping @Nullable [] mappings;
    private final boolean acting;
    private final @Nullable QueueOrder order;
    private final TopicFence fence;

    private Topic(
            String name,
            long revision,
            Group[] groups,
            QueueData[] queues,
            @Nullable QueueMapping @Nullable [] mappings,
            boolean acting,
            @Nullable QueueOrder order,
            TopicFence fence) {
        this.name = name;
        this.revision = revision;
        this.groups = groups;
        this.queues = queues;
        this.mappings = mappings;
        this.acting = acting;
        this.order = order;
        this.fence = fence;
    }

    /** A topic that no broker has. */
    static Topic absent(String name, long revision) {
        return new Topic(name, revision, NO_GROUPS, NO_QUEUES, null, false, null, TopicFence.NONE);
    }

    /** The estimated heap usage, including the entries of all groups. */
    long bytes() {
        long bytes = ownBytes(name) + ENTRY_BYTES * groups.length;
        for (int i = 0; mappings != null && i < groups.length; i++) {
            bytes += bytes(mappings[i]);
        }
        return bytes;
    }

    /** The estimated heap usage of a topic without its entries. */
    static long ownBytes(String topic) {
        return OWN_BYTES + topic.length();
    }

    /** The estimated heap usage of a static mapping; zero for null. */
    static long bytes(@Nullable QueueMapping mapping) {
        return mapping == null
                ? 0
                : MAPPING_BYTES
                        + MAPPED_QUEUE_BYTES * mapping.currIdMap().size()
                        + length(mapping.topic())
                        + length(mapping.scope())
                        + length(mapping.brokerName());
    }

    private static int length(@Nullable String text) {
        return text == null ? 0 : text.length();
    }

    String name() {
        return name;
    }

    long revision() {
        return revision;
    }

    int size() {
        return groups.length;
    }

    boolean isEmpty() {
        return groups.length == 0;
    }

    Group group(int index) {
        return groups[index];
    }

    /** The topic's own fence, which excludes fences of whole groups. */
    TopicFence fence() {
        return fence;
    }

    /** Whether another fence would stop writes to the same entries as the current one. */
    boolean isFencedAlikeBy(TopicFence other) {
        for (Group group : groups) {
            if (fence.holds(group) != other.holds(group)) {
                return false;
            }
        }
        return true;
    }

    boolean isOn(String brokerName) {
        return indexOf(brokerName) >= 0;
    }

    /** The queue data as registered, unaffected by fences or by an unresponsive or missing master. */
    QueueData queue(int index) {
        return queues[index];
    }

    @Nullable
    QueueMapping mapping(int index) {
        return mappings == null ? null : mappings[index];
    }

    boolean isStatic() {
        return mappings != null;
    }

    /** Whether a slave may be shown in the place of a lost master. */
    boolean acting() {
        return acting;
    }

    /** Null if its routes list no queues in order. */
    @Nullable
    QueueOrder order() {
        return order;
    }

    /** Whether one of its groups has no master and allows a slave to act as the master. */
    boolean hasGroupToActFor() {
        for (Group group : groups) {
            if (group.readOnlyWithoutMaster()) {
                return true;
            }
        }
        return false;
    }

    /** Returns a copy with other settings and another fence. */
    Topic under(long newRevision, boolean newActing, @Nullable QueueOrder newOrder, TopicFence newFence) {
        return new Topic(name, newRevision, groups, queues, mappings, newActing, newOrder, newFence);
    }

    /** The topic with one group's entry added or replaced. */
    Topic with(long newRevision, Group group, QueueData queue, @Nullable QueueMapping mapping) {
        int at = indexOf(group.name());
        int size = at < 0 ? groups.length + 1 : groups.length;
        int index = at < 0 ? groups.length : at;
        Group[] newGroups = Arrays.copyOf(groups, size);
        QueueData[] newQueues = Arrays.copyOf(queues, size);
        newGroups[index] = group;
        newQueues[index] = queue;
        return new Topic(
                name, newRevision, newGroups, newQueues, mappingsWith(size, index, mapping), acting, order, fence);
    }

    /** The topic without one group's entry; the same value when there is none. */
    Topic without(long newRevision, String brokerName) {
        int at = indexOf(brokerName);
        if (at < 0) {
            return this;
        }
        int size = groups.length - 1;
        Group[] newGroups = new Group[size];
        QueueData[] newQueues = new QueueData[size];
        @Nullable QueueMapping[] newMappings = new QueueMapping[size];
        boolean anyMapping = false;
        for (int from = 0, to = 0; from < groups.length; from++) {
            if (from != at) {
                newGroups[to] = groups[from];
                newQueues[to] = queues[from];
                newMappings[to] = mapping(from);
                anyMapping |= newMappings[to] != null;
                to++;
            }
        }
        return new Topic(
                name, newRevision, newGroups, newQueues, anyMapping ? newMappings : null, acting, order, fence);
    }

    private @Nullable QueueMapping @Nullable [] mappingsWith(int size, int index, @Nullable QueueMapping mapping) {
        @Nullable QueueMapping[] changed = new QueueMapping[size];
        boolean any = mapping != null;
        for (int i = 0; i < groups.length; i++) {
            if (i != index) {
                changed[i] = mapping(i);
                any |= changed[i] != null;
            }
        }
        changed[index] = mapping;
        return any ? changed : null;
    }

    /** The group of that name; null when it does not have the topic. */
    @Nullable
    Group groupOf(String brokerName) {
        int at = indexOf(brokerName);
        return at < 0 ? null : groups[at];
    }

    private int indexOf(String brokerName) {
        for (int i = 0; i < groups.length; i++) {
            if (groups[i].name().equals(brokerName)) {
                return i;
            }
        }
        return -1;
    }
}
