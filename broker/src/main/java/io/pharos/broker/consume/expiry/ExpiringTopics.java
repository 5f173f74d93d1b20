package io.pharos.broker.consume.expiry;

import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.RetryOrigin;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import io.pharos.store.MessageStore;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The topics that have a time to live, and the lifetimes of their messages. Thread-safe; never blocks. */
public final class ExpiringTopics {
    private final Topics topics;
    private final MessageStore store;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    /** Follows the topics' attributes from now on. */
    public ExpiringTopics(Topics topics, MessageStore store) {
        this.topics = topics;
        this.store = store;
        topics.onChange(this::changed);
        topics.all().keySet().forEach(this::changed);
    }

    private synchronized void changed(String topic) {
        if (TimeToLive.millisOf(topics.find(topic)) > 0) {
            names.add(topic);
        } else {
            names.remove(topic);
        }
    }

    public Set<String> names() {
        return Set.copyOf(names);
    }

    boolean contains(String topic) {
        return !names.isEmpty() && names.contains(topic);
    }

    /** Whether a topic's queues may have messages that expire. A retry topic serves all topics of its group. */
    boolean mayExpire(String topic) {
        return !names.isEmpty() && (names.contains(topic) || topic.startsWith(Names.RETRY));
    }

    /** Null if a record of a topic does not expire. */
    @Nullable
    Lifetime lifetimeOf(String topic, MessageRecord record) {
        String properties = record.properties();
        long ttl = TimeToLive.number(MessageProperties.get(properties, TimeToLive.APPLIED));
        if (ttl <= 0) {
            return null;
        }
        boolean isRetry = topic.startsWith(Names.RETRY);
        String origin = isRetry ? RetryOrigin.of(store, topic, properties) : topic;
        long start = isRetry ? TimeToLive.number(MessageProperties.get(properties, TimeToLive.START)) : -1;
        return origin == null || !names.contains(origin)
                ? null
                : new Lifetime(origin, start < 0 ? record.storeMillis() : start, ttl);
    }
}
