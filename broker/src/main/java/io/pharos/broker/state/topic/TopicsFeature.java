package io.pharos.broker.state.topic;

import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.LiveSettings;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.ExtensionPoint;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.settings.LiveConfig;
import io.pharos.broker.core.table.RouteSpace;
import io.pharos.broker.core.table.TableQuota;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.broker.storage.store.StoreSetup;
import io.pharos.protocol.frame.Quoted;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The table of topics. */
public final class TopicsFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(TopicsFeature.class);

    /** Includes the encoded table and the registration: 100,000 topics on the default heap, which a name server accepts. */
    private static final int HEAP_PER_TOPIC = 2_560;

    private static final int RETAINED_PER_TOPIC = 800;

    private final LiveConfig config;
    private final StorageFeature storage;
    private final Topics topics;
    private final ExtensionPoint<RouteSpace> routes = new ExtensionPoint<>(RouteSpace.class);
    private final ExtensionPoint<ReplayedDeletions> replayedDeletions = new ExtensionPoint<>(ReplayedDeletions.class);

    public TopicsFeature(FeatureContext context, StorageFeature storage) throws IOException {
        config = context.config();
        this.storage = storage;
        TableQuota quota = new TableQuota(
                context.memory().heapBytes() / HEAP_PER_TOPIC,
                context.memory().open("topics", MemoryBudget.Kind.STORED, RETAINED_PER_TOPIC));
        topics = Topics.open(
                config.get().configFolder().resolve("topics.json"),
                settings(config.get(), config.live()),
                FileOps.system(),
                context.clock(),
                quota,
                storage.state(),
                this::deleted);
        topics.protectClientTopics(config.get().get(BrokerKeys.VALIDATE_SYSTEM_TOPIC));
        quota.share(() -> routes.orElse(RouteSpace.UNKNOWN).usage());
    }

    private static TopicSettings settings(BrokerConfig config, LiveSettings live) {
        boolean traced = config.get(BrokerKeys.TRACE_TOPIC_ENABLE);
        return new TopicSettings(
                config.get(BrokerKeys.BROKER_CLUSTER_NAME),
                config.get(BrokerKeys.BROKER_NAME),
                live.autoCreateTopicEnable(),
                config.whole(BrokerKeys.DEFAULT_TOPIC_QUEUE_NUMS),
                config.get(BrokerKeys.CLUSTER_TOPIC_ENABLE),
                config.get(BrokerKeys.BROKER_TOPIC_ENABLE),
                traced ? config.get(BrokerKeys.MSG_TRACE_TOPIC_NAME) : "",
                StoreSetup.delays(config).count());
    }

    @Override
    public void contribute(Contributions broker) {
        topics.extensionPoints().forEach(broker::extensionPoint);
        broker.extensionPoint(replayedDeletions);
        broker.extensionPoint(routes);
        broker.state(topics.component());
        broker.runtimeInfo(topics::runtimeInfo);
        broker.onConfigure(next -> topics.autoCreate(config.live().autoCreateTopicEnable()));
        broker.onConfigure(next -> topics.protectClientTopics(next.get(BrokerKeys.VALIDATE_SYSTEM_TOPIC)));
        broker.metrics(metrics -> metrics.gauge(
                "rocketmq_topic_number", "Topics.", () -> topics.all().size()));
    }

    /** A master deletes the queues where it serves the request, so that the state thread does not wait for the disk. */
    private void deleted(String topic, long offset) {
        storage.state().topicDeleted(topic, offset);
        if (topics.claimDeletion(topic) && storage.role().isMaster()) {
            return;
        }
        replayedDeletions.all().forEach(listener -> listener.deleted(topic));
        if (storage.store().begun(topic) < offset) {
            try {
                storage.store().deleteQueuesBefore(topic, offset);
            } catch (IOException failure) {
                LOG.error("queues of a deleted topic remain topic=[{}]", Quoted.bounded(topic), failure);
            }
        }
    }

    public Topics table() {
        return topics;
    }
}
