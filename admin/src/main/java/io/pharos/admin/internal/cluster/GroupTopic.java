package io.pharos.admin.internal.cluster;

import java.util.Comparator;

/** A consumer group and one topic that it consumes. */
public record GroupTopic(String group, String topic) implements Comparable<GroupTopic> {
    @Override
    public int compareTo(GroupTopic other) {
        return Comparator.comparing(GroupTopic::group)
                .thenComparing(GroupTopic::topic)
                .compare(this, other);
    }
}
