package io.pharos.nameserver.route;

import java.util.Set;

/**
 * Where writes to one topic are stopped. Immutable.
 *
 * @param everywhere whether writes are stopped on all brokers
 * @param brokers the broker groups on which writes are stopped
 */
public record TopicFence(boolean everywhere, Set<Fences.Name> brokers) {
    /** No fence. */
    public static final TopicFence NONE = new TopicFence(false, Set.of());

    /** Copies the set. */
    public TopicFence {
        brokers = Set.copyOf(brokers);
    }

    boolean holds(Group group) {
        return everywhere || holdsOn(group);
    }

    /** Whether the fence names this group explicitly. */
    boolean holdsOn(Group group) {
        return !brokers.isEmpty() && brokers.contains(new Fences.Name(group.cluster(), group.name()));
    }
}
