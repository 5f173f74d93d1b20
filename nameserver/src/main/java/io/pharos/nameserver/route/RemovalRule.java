package io.pharos.nameserver.route;

import io.pharos.protocol.route.DataVersion;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which topics to remove because a master no longer registers them.
 *
 * <p>The protocol does not say whether a registration is complete, is one piece of a split registration, or lists only
 * changed topics. Apache RocketMQ brokers (4.9.7, 5.5.0) behave as follows. Every complete registration contains the
 * {@link #isComplete sentinel topics}. Changed topics come with a new data version. The pieces of a split registration
 * are disjoint and consecutive on one connection, and all but the last have the same size. On one connection, only the
 * bodies that this server rejects are lost. This gives these rules:
 *
 * <ul>
 *   <li>A body without all sentinels is partial and only adds topics. Its topics are not candidates for removal.
 *   <li>A body with all sentinels is complete, or is a piece that happens to contain them all. In the second case, the
 *       other pieces arrive before the next such body and list topics that this one lacks. The connection then counts
 *       as split, and nothing is removed any more.
 *   <li>If a topic arrived alone with its own version and is missing from the next such body, it was either created and
 *       deleted in between or was a last piece with one topic. That body decides nothing.
 *   <li>A topic is removed if two consecutive such bodies lack it and no body in between listed it. If it were in
 *       another piece, that piece would have arrived in between.
 *   <li>A rejected body may have been a piece, so all evidence is reset.
 * </ul>
 *
 * <p>The broker's change counter could distinguish a deletion from a missing piece immediately. However, some releases
 * count each piece of a split registration as a change, and splitting can be enabled in a running broker. When in
 * doubt, a topic is kept. Owned by the route writer.
 */
final class RemovalRule {
    private final Set<String> others = new HashSet<>();
    private final Set<String> alone = new HashSet<>();
    private Set<String> pending = Set.of();
    private Set<String> pendingMappings = Set.of();
    private @Nullable DataVersion lastComplete;
    private boolean split;
    private boolean lastWasComplete;

    /** The last complete body decided nothing, so its repetition must be processed. */
    private boolean undecided;

    /** Whether the topics include the sentinels: those in every complete registration of an Apache RocketMQ broker. */
    static boolean isComplete(Collection<String> topics, BrokerIdentity identity) {
        return topics.contains("SELF_TEST_TOPIC")
                && topics.contains("BenchmarkTest")
                && topics.contains("OFFSET_MOVED_EVENT")
                && topics.contains("SCHEDULE_TOPIC_XXXX")
                && topics.contains(identity.cluster())
                && topics.contains(identity.brokerName());
    }

    /**
     * A body without all sentinels was applied.
     *
     * @param version the data version of the body
     * @param topics the topics in the body
     * @param added those of them that the broker did not have before
     * @param mapped those of them that came with a static mapping
     */
    void partial(DataVersion version, Set<String> topics, Set<String> added, Set<String> mapped) {
        lastWasComplete = false;
        if (split || lastComplete == null) {
            // Other pieces can be recognized only by comparison with a complete body.
            return;
        }
        boolean namesMore = !added.isEmpty() || intersects(topics, pending) || intersects(topics, others);
        if (lastComplete.equals(version) && namesMore) {
            becomeSplit();
            return;
        }
        others.addAll(topics);
        if (topics.size() == 1 && !lastComplete.equals(version)) {
            alone.addAll(topics);
        } else {
            alone.removeAll(topics);
        }
        pending = without(pending, topics);
        pendingMappings = without(pendingMappings, mapped);
    }

    /**
     * A body with all sentinels arrived.
     *
     * @param version the data version of the body
     * @param topics the topics in the body
     * @param missing the broker's topics that the body lacks
     * @param unmapped the topics that had a static mapping and are listed without one
     * @return what to remove
     */
    Removal whole(DataVersion version, Set<String> topics, Set<String> missing, Set<String> unmapped) {
        Set<String> elsewhere = without(others, topics);
        boolean listedElsewhere = lastComplete != null && !elsewhere.isEmpty();
        if (!split && listedElsewhere && !alone.containsAll(elsewhere)) {
            becomeSplit();
        }
        Removal removal = Removal.NOTHING;
        if (listedElsewhere) {
            pending = Set.of();
            pendingMappings = Set.of();
        } else if (!split) {
            Set<String> gone = intersection(missing, pending);
            removal = new Removal(gone, intersection(unmapped, pendingMappings));
            pending = without(missing, gone);
            pendingMappings = without(unmapped, removal.mappings());
        }
        undecided = listedElsewhere && !split;
        others.clear();
        alone.clear();
        lastWasComplete = true;
        lastComplete = version;
        return removal;
    }

    /** Records that an operator deleted a topic, so that its later absence does not suggest a split registration. */
    void deleted(String topic) {
        others.remove(topic);
        pending = without(pending, Set.of(topic));
        pendingMappings = without(pendingMappings, Set.of(topic));
    }

    /** Records that a topic was registered individually. */
    void announced(String topic) {
        pending = without(pending, Set.of(topic));
    }

    /** Resets the evidence because a body of this broker was rejected without being read. */
    void refused() {
        lastComplete = null;
        others.clear();
        alone.clear();
        pending = Set.of();
        pendingMappings = Set.of();
    }

    /** Whether a repetition of the last body adds no evidence and can be skipped. */
    boolean settled() {
        return keepsEarlier() || (lastWasComplete && !undecided && pending.isEmpty() && pendingMappings.isEmpty());
    }

    /** Whether a repetition of any earlier body that changed nothing also adds no evidence. */
    boolean keepsEarlier() {
        return split || lastComplete == null;
    }

    private void becomeSplit() {
        split = true;
        others.clear();
        alone.clear();
        pending = Set.of();
        pendingMappings = Set.of();
    }

    private static boolean intersects(Set<String> one, Set<String> other) {
        for (String name : other) {
            if (one.contains(name)) {
                return true;
            }
        }
        return false;
    }

    private static Set<String> intersection(Set<String> one, Set<String> other) {
        Set<String> both = new HashSet<>(one);
        both.retainAll(other);
        return both;
    }

    private static Set<String> without(Set<String> from, Set<String> what) {
        if (from.isEmpty() || what.isEmpty()) {
            return from;
        }
        Set<String> rest = new HashSet<>(from);
        for (String name : what) {
            rest.remove(name);
        }
        return rest;
    }

    /**
     * The entries to remove.
     *
     * @param topics to remove, with their mappings
     * @param mappings static mappings to remove, by topic
     */
    record Removal(Set<String> topics, Set<String> mappings) {
        static final Removal NOTHING = new Removal(Set.of(), Set.of());
    }
}
