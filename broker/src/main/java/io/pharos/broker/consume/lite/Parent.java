package io.pharos.broker.consume.lite;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The lite topics of one parent topic, and the groups that consume them. Not thread-safe. */
final class Parent {
    final String topic;
    final NameTable names = new NameTable();
    final Map<String, GroupCursors> groups = new HashMap<>();

    /** Null until the first message. */
    volatile @Nullable LiteIndex index;

    Parent(String topic) {
        this.topic = topic;
    }

    /** For a parent that has names. */
    LiteIndex index() {
        return Objects.requireNonNull(index);
    }

    /** A group's state, which is empty and not kept if the group has none. */
    GroupCursors view(String group) {
        GroupCursors known = groups.get(group);
        return known == null ? new GroupCursors() : known;
    }

    GroupCursors open(String group) {
        return groups.computeIfAbsent(group, same -> new GroupCursors());
    }

    /**
     * The lag of the slowest group that reads a name or has subscribed to it. Without such a group, all its messages.
     *
     * @param wildcards the groups that read all names
     */
    long unconsumed(int id, Set<String> wildcards) {
        long end = names.end(id);
        long lag = groups.keySet().containsAll(wildcards) ? -1 : end;
        for (Map.Entry<String, GroupCursors> group : groups.entrySet()) {
            if (reads(group.getValue(), id) || wildcards.contains(group.getKey())) {
                lag = Math.max(lag, group.getValue().lag(id, end));
            }
        }
        return lag < 0 ? end : lag;
    }

    /** Whether a group has read a name or has subscribed to it. */
    boolean reads(GroupCursors group, int id) {
        return group.hasCursor(id)
                || (group.subscribers.size() > 0
                        && !group.subscribers.clientsOf(names.name(id)).isEmpty());
    }

    /** The heap that its names and index take. */
    long bytes() {
        return names.bytes() + (index == null ? 0 : index().bufferBytes());
    }
}
