package io.pharos.broker.frontend.receive;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.internal.pop.NamedPop;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The topics of one consumer, from its settings and its receives. The SDKs report a new one only after minutes. Thread-safe. */
public final class ConsumedTopics {
    private static final int MAX_TOPICS = 64;
    private static final int MAX_EXPRESSION_CHARS = 256;

    private final Map<String, Topic> topics = new LinkedHashMap<>();
    private final Map<String, Long> subscribedNanos = new HashMap<>();
    private final Clock clock;

    /** Knows no topic yet. */
    public ConsumedTopics(Clock clock) {
        this.clock = clock;
    }

    /**
     * A subscription.
     *
     * @param expression empty if it is too long to keep
     * @param receivedNanos when this broker last had a receive for it
     */
    public record Topic(String name, String expressionType, String expression, OptionalLong receivedNanos) {}

    /** Replaces the subscriptions. */
    public synchronized void subscribed(Collection<Subscription> subscriptions) {
        topics.clear();
        subscriptions.forEach(subscription -> add(
                subscription.topic(),
                subscription.isByTags() ? Subscription.TAG : Subscription.SQL92,
                subscription.expression(),
                OptionalLong.empty()));
    }

    /** Notes since when the client has each of its topics. Returns those that are new. */
    public synchronized List<String> trackAges(Set<String> names) {
        subscribedNanos.keySet().retainAll(names);
        List<String> added = names.stream()
                .filter(name -> !subscribedNanos.containsKey(name))
                .toList();
        added.forEach(name -> subscribedNanos.put(name, clock.monotonicNanos()));
        return added;
    }

    /** For how long the client has had a topic, as far as this broker knows. */
    public synchronized long ageMillis(String name) {
        long now = clock.monotonicNanos();
        if (subscribedNanos.size() < MAX_TOPICS) {
            subscribedNanos.putIfAbsent(name, now);
        }
        return Math.max(
                NamedPop.JUST_SUBSCRIBED, TimeUnit.NANOSECONDS.toMillis(now - subscribedNanos.getOrDefault(name, now)));
    }

    /** The topics whose age is tracked. */
    public synchronized List<String> namesWithAge() {
        return List.copyOf(subscribedNanos.keySet());
    }

    /** The client has begun a receive. */
    public synchronized void received(PopMessage pop, long nowNanos) {
        add(
                pop.topic(),
                String.valueOf(pop.expressionType()),
                String.valueOf(pop.expression()),
                OptionalLong.of(nowNanos));
    }

    private void add(String name, String expressionType, String expression, OptionalLong receivedNanos) {
        if (topics.size() < MAX_TOPICS || topics.containsKey(name)) {
            String kept = expression.length() <= MAX_EXPRESSION_CHARS ? expression : "";
            topics.put(name, new Topic(name, expressionType, kept, receivedNanos));
        }
    }

    /** All subscriptions but one. */
    public synchronized List<Topic> otherThan(String name) {
        return topics.values().stream()
                .filter(topic -> !topic.name.equals(name))
                .toList();
    }
}
