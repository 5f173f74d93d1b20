package io.pharos.nameserver.route;

import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.QueueMapping;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The published state: topics and groups by name, each an immutable value. Only the route writer writes it; any thread
 * reads it without a lock.
 */
final class RouteView {
    private final ConcurrentHashMap<String, Topic> topics = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Group> groups = new ConcurrentHashMap<>();
    private boolean acting;
    private Map<String, QueueOrder> orders = Map.of();
    private Map<String, TopicFence> fences = Map.of();
    private final RemovalHistory departures = new RemovalHistory();
    private volatile Consumer<String> listener = topic -> {};
    private volatile long revision;
    private volatile long registeredBytes;

    /** The revision of the last topic removal. It serves as the revision of every absent topic. */
    private volatile long lastRemovalRevision;

    @Nullable
    Topic topic(String name) {
        return topics.get(name);
    }

    /**
     * Returns the topic, or an empty value if no broker has it. The revision of a name never decreases, even if the
     * topic is removed and created again.
     */
    Topic current(String name) {
        while (true) {
            long gone = lastRemovalRevision;
            Topic topic = topics.get(name);
            if (topic != null) {
                return topic;
            }
            // If the value is the same before and after the lookup, the topic was absent at that revision.
            if (gone == lastRemovalRevision) {
                return Topic.absent(name, gone);
            }
        }
    }

    Collection<Topic> topics() {
        return topics.values();
    }

    @Nullable
    Group group(String brokerName) {
        return groups.get(brokerName);
    }

    Collection<Group> groups() {
        return groups.values();
    }

    /** The recently removed topics and groups. */
    RemovalHistory departures() {
        return departures;
    }

    /** Sets the listener that receives the name of each changed topic on the writer's thread. */
    void onChange(Consumer<String> value) {
        listener = value;
    }

    /** Increases with every change. */
    long revision() {
        return revision;
    }

    /** The estimated heap usage of all topics and brokers, in bytes. */
    long registeredBytes() {
        return registeredBytes;
    }

    /** Writer only. */
    void putGroup(Group group) {
        Group old = groups.put(group.name(), group);
        count(group.bytes() - (old == null ? 0 : old.bytes()));
        nextRevision();
    }

    /** Writer only. */
    void removeGroup(String brokerName) {
        Group old = groups.remove(brokerName);
        count(old == null ? 0 : -old.bytes());
        nextRevision();
    }

    /** Writer only: adds or replaces one group's entry for a topic. */
    void put(String topic, Group group, QueueData queue, @Nullable QueueMapping mapping) {
        Topic old = topics.get(topic);
        Topic base = old == null ? Topic.absent(topic, 0).under(0, acting, orders.get(topic), fenceOf(topic)) : old;
        Topic next = base.with(nextRevision(), group, queue, mapping);
        topics.put(topic, next);
        count(next.bytes() - (old == null ? 0 : old.bytes()));
        departures.returned(topic, group.name());
        listener.accept(topic);
    }

    /** Writer only: removes one group's entry, and the topic itself if that was the last entry. */
    void remove(String topic, String brokerName, RemovalReason reason, long nowNanos) {
        Topic old = topics.get(topic);
        Group group = old == null ? null : old.groupOf(brokerName);
        if (old != null && group != null) {
            // Record this before the removal, so that a reader that misses the topic finds the reason.
            departures.left(new TopicRemoval(old.name(), group.cluster(), group.name(), reason, nowNanos));
            Topic rest = old.without(nextRevision(), brokerName);
            count((rest.isEmpty() ? 0 : rest.bytes()) - old.bytes());
            if (rest.isEmpty()) {
                // Set this before the removal, so that a reader that misses the topic gets no older revision.
                lastRemovalRevision = revision;
                topics.remove(topic);
            } else {
                topics.put(topic, rest);
            }
            listener.accept(topic);
        }
    }

    /** Writer only: gives topics a new revision, because their reserved queues have changed. */
    void republish(Collection<String> names) {
        for (String name : names) {
            Topic topic = topics.get(name);
            if (topic != null) {
                topics.put(topic.name(), topic.under(nextRevision(), topic.acting(), topic.order(), topic.fence()));
                listener.accept(topic.name());
            }
        }
        if (!names.isEmpty()) {
            // The route snapshot has also the topics that only absent groups have.
            nextRevision();
        }
    }

    /** Writer only: applies settings. Topics whose response changes get a new revision. */
    void configure(boolean newActing, Map<String, QueueOrder> newOrders) {
        if (acting == newActing && orders.equals(newOrders)) {
            return;
        }
        acting = newActing;
        orders = newOrders;
        for (Topic topic : topics.values()) {
            QueueOrder order = newOrders.get(topic.name());
            boolean otherRules = topic.acting() != newActing;
            boolean responseChanged = (otherRules && topic.hasGroupToActFor()) || !Objects.equals(order, topic.order());
            if (responseChanged || otherRules) {
                topics.put(
                        topic.name(),
                        topic.under(
                                responseChanged ? nextRevision() : topic.revision(), newActing, order, topic.fence()));
            }
            if (responseChanged) {
                listener.accept(topic.name());
            }
        }
    }

    /** Writer only: applies topic fences. Topics whose response changes get a new revision. */
    void fence(Map<String, TopicFence> newFences) {
        Set<String> names = new HashSet<>(fences.keySet());
        names.addAll(newFences.keySet());
        fences = newFences;
        for (String name : names) {
            Topic topic = topics.get(name);
            TopicFence fence = fenceOf(name);
            if (topic != null && !topic.fence().equals(fence)) {
                boolean responseChanged = !topic.isFencedAlikeBy(fence);
                topics.put(
                        topic.name(),
                        topic.under(
                                responseChanged ? nextRevision() : topic.revision(),
                                topic.acting(),
                                topic.order(),
                                fence));
                if (responseChanged) {
                    listener.accept(topic.name());
                }
            }
        }
    }

    /** Returns the shared String instance for this topic name. */
    String canonical(String topic) {
        Topic known = topics.get(topic);
        return known == null ? topic : known.name();
    }

    private void count(long more) {
        long bytes = registeredBytes + more;
        registeredBytes = bytes;
    }

    private TopicFence fenceOf(String topic) {
        return fences.getOrDefault(topic, TopicFence.NONE);
    }

    private long nextRevision() {
        long next = revision + 1;
        revision = next;
        return next;
    }
}
