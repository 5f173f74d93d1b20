package io.pharos.broker.send.batch;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.message.SendChecks;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.state.topic.TopicCheck;
import io.pharos.broker.state.topic.TopicDefaults;
import io.pharos.broker.state.topic.Topics;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.StoreRefused;
import io.pharos.store.batch.BatchPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rules for batch topics. The store packs and unpacks their records. */
public final class BatchesFeature implements Feature, BatchPolicy, SendStage {
    /** Unpacked batches may use one part in this many of the heap. */
    private static final int HEAP_DIVISOR = 16;

    private final FeatureContext context;
    private final StorageFeature storage;
    private final Topics topics;

    public BatchesFeature(FeatureContext context, StorageFeature storage, Topics topics) {
        this.context = context;
        this.storage = storage;
        this.topics = topics;
    }

    @Override
    public void contribute(Contributions broker) {
        storage.store().batchBy(this, context.memory().heapBytes() / HEAP_DIVISOR);
        context.memory()
                .open("unpacked_batches", MemoryBudget.Kind.TRANSIENT, 1)
                .countBy(storage.store()::unpackedBatchBytes);
        broker.sendStage(this);
        broker.extend(TopicDefaults.class, this::withDefaultType);
        broker.extend(TopicCheck.class, this::check);
    }

    @Override
    public boolean isBatched(String name) {
        TopicConfig topic = topics.find(name);
        return topic != null && TopicType.isBatched(topic);
    }

    /** A topic that a send has created, or that came from Apache RocketMQ, has not raised the level. */
    @Override
    public void beforeBatch() {
        storage.state().requireLevel(TopicType.FEATURE_LEVEL);
    }

    @Override
    public List<String> properties() {
        return List.of(InnerBatch.COUNT);
    }

    /** After a handover, Apache RocketMQ would give such a message several offsets. */
    @Override
    public Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        if (TopicType.isBatched(topic) && MessageProperties.get(message.properties(), InnerBatch.COUNT) != null) {
            throw SendChecks.illegal("its property " + InnerBatch.COUNT + " marks a nested batch; remove it");
        }
        return message;
    }

    private TopicConfig withDefaultType(TopicConfig created) {
        if (!context.config().get().get(BrokerKeys.DEFAULT_TOPIC_QUEUE_TYPE).equals(TopicType.BATCHED)
                || created.attributes().containsKey(TopicType.ATTRIBUTE)
                || conflictOf(created) != null) {
            return created;
        }
        Map<String, String> attributes = new TreeMap<>(created.attributes());
        attributes.put(TopicType.ATTRIBUTE, TopicType.BATCHED);
        return created.withAttributes(attributes);
    }

    private void check(List<? extends TopicCheck.Change> changes) {
        TopicConfig created = null;
        for (TopicCheck.Change change : changes) {
            TopicConfig before = change.before();
            TopicConfig after = change.after();
            if (after == null) {
                continue;
            } else if (before != null && TopicType.isBatched(before) != TopicType.isBatched(after)) {
                throw refused(
                        after,
                        "it is " + (TopicType.isBatched(before) ? "a batch" : "an ordinary") + " topic, and "
                                + TopicType.ATTRIBUTE + " cannot change; create a new topic");
            }
            String conflict = TopicType.isBatched(after) ? conflictOf(after) : null;
            if (conflict != null) {
                throw refused(after, conflict + " cannot be a batch topic; use an ordinary topic");
            }
            created = before == null && TopicType.isBatched(after) ? after : created;
        }
        if (created != null) {
            try {
                beforeBatch();
            } catch (StoreRefused tooOld) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        "batch topic[" + created.name() + "] not created: " + tooOld.getMessage());
            }
        }
    }

    /** What a topic is, if that rules out batches; otherwise null. */
    private static @Nullable String conflictOf(TopicConfig topic) {
        if (Priorities.isPriorityTopic(topic)) {
            return "a priority topic";
        } else if (LiteTopics.isParent(topic)) {
            return "the parent of lite topics";
        }
        return topic.name().startsWith(Names.RETRY) || topic.name().startsWith(Names.DEAD_LETTERS)
                ? "a topic of retries or dead letters"
                : null;
    }

    private static RequestFailed refused(TopicConfig topic, String reason) {
        return new RequestFailed(ResponseCode.INVALID_PARAMETER, "topic[" + topic.name() + "]: " + reason);
    }
}
