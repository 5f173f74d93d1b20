package io.pharos.grpc.internal;

import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The topics of one consumer, from its settings and its receives. The SDKs report a new one only after minutes. Thread-safe. */
final class ConsumedTopics {
    private static final int MAX_TOPICS = 64;
    private static final int MAX_EXPRESSION_CHARS = 256;

    private final Map<String, Topic> topics = new LinkedHashMap<>();

    /**
     * A subscription.
     *
     * @param expression empty if it is too long to keep
     * @param receivedNanos when this broker last had a receive for it
     */
    record Topic(String name, String expressionType, String expression, OptionalLong receivedNanos) {}

    synchronized void subscribed(Collection<Subscription> subscriptions) {
        topics.clear();
        subscriptions.forEach(subscription -> add(
                subscription.topic(),
                subscription.isByTags() ? Subscription.TAG : Subscription.SQL92,
                subscription.expression(),
                OptionalLong.empty()));
    }

    synchronized void received(PopMessage pop, long nowNanos) {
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

    synchronized List<Topic> otherThan(String name) {
        return topics.values().stream()
                .filter(topic -> !topic.name.equals(name))
                .toList();
    }
}
