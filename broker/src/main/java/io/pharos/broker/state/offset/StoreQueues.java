package io.pharos.broker.state.offset;

import io.pharos.broker.state.position.QueueEnds;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Queues as topics define them and the store fills them. Thread-safe. */
public final class StoreQueues implements QueueLookup, QueueEnds {
    private final MessageStore store;
    private final Topics topics;

    public StoreQueues(MessageStore store, Topics topics) {
        this.store = store;
        this.topics = topics;
    }

    @FunctionalInterface
    private interface Reading<T> {
        T from(MessageStore store) throws IOException;
    }

    @Override
    public boolean isUnopened(String topic, int queueId) {
        return store.isUnopened(topic, queueId);
    }

    @Override
    public long minOffset(String topic, int queueId) {
        return read(from -> from.minOffset(topic, queueId));
    }

    @Override
    public long maxOffset(String topic, int queueId) {
        return read(from -> from.maxOffset(topic, queueId));
    }

    @Override
    public long endAtStart(String topic, int queueId) {
        return read(from -> from.endAtStart(topic, queueId));
    }

    @Override
    public long endBefore(String topic, int queueId, long logOffset) {
        return read(from -> from.log().queueEndBefore(topic, queueId, logOffset));
    }

    @Override
    public long firstSince(String topic, int queueId, long millis) {
        return offsetByTime(topic, queueId, millis, true);
    }

    @Override
    public long logStart() {
        return store.log().start();
    }

    @Override
    public long logEnd() {
        return store.log().confirmed();
    }

    @Override
    public long reached(String topic, int queueId) {
        return store.log().queueEndAtLeast(topic, queueId);
    }

    @Override
    public boolean exists(String topic, int queueId) {
        TopicConfig config = topics.find(topic);
        boolean configured =
                config != null && queueId >= 0 && queueId < Math.max(config.readQueues(), config.writeQueues());
        return configured || store.hasQueue(topic, queueId);
    }

    @Override
    public int queueIdLimit(String topic) {
        return store.queueIdLimit(topic);
    }

    @Override
    public long offsetByTime(String topic, int queueId, long millis, boolean lower) {
        return read(from -> from.offsetByTime(topic, queueId, millis, lower));
    }

    @Override
    public long storeTime(String topic, int queueId, long offset) {
        return read(from -> from.storeTime(topic, queueId, offset));
    }

    @Override
    public long earliestTime(String topic, int queueId) {
        return read(from -> from.storeTime(topic, queueId, from.minOffset(topic, queueId)));
    }

    @Override
    public boolean isInMemory(String topic, int queueId, long offset) {
        return read(from -> from.isInMemory(topic, queueId, offset));
    }

    private <T> T read(Reading<T> reading) {
        try {
            return reading.from(store);
        } catch (IOException unreadable) {
            throw new UncheckedIOException("the store cannot be read", unreadable);
        }
    }
}
