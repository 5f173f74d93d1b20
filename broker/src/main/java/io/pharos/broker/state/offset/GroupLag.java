package io.pharos.broker.state.offset;

import io.pharos.protocol.internal.group.GetGroupLag;
import java.util.List;
import java.util.Set;

/**
 * What groups are owed. Every view of lag comes from here: the metrics, Apache RocketMQ's statistics, and the tools. Thread-safe;
 * may read from disk, and throws {@link java.io.UncheckedIOException} if that fails.
 *
 * <p>A queue that was removed from its topic is part of the lag if the group has an offset there, or pops.
 */
public interface GroupLag {
    /** The groups that have offsets, whether or not they are configured. */
    Set<String> groupsWithOffsets();

    /** The topics in which a group has offsets or that its members share, and its retry topics that have messages. */
    Set<String> topicsOf(String group);

    /** A group's position in each queue of a topic, including the removed queues that have messages. */
    List<GetGroupLag.Queue> of(String group, String topic);

    /** Whether a group has online members, and no consumer of the group reads a topic. */
    boolean hasLeft(String group, String topic);
}
