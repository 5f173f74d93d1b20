package io.pharos.broker.retry.internal.feature;

import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.feature.internal.StopReport;
import io.pharos.broker.feature.internal.StopStage;
import io.pharos.broker.pop.internal.PopListener;
import io.pharos.broker.retry.internal.GroupQueues;
import io.pharos.broker.retry.internal.RetryMover;
import io.pharos.broker.storage.internal.feature.StorageFeature;
import java.util.List;

/** Brings a group's retries to its consumers, whether they pull or pop. */
public final class RetriesFeature implements Feature {
    private final StorageFeature storage;
    private final RetryMover mover;

    public RetriesFeature(RetryMover.Sources sources, StorageFeature storage, GroupQueues queues) {
        this.storage = storage;
        mover = new RetryMover(sources, storage.scheduler());
        queues.onRetriesRead(mover::pulling);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.masterService(mover);
        broker.job(mover.job());
        broker.extend(PopListener.class, mover);
        broker.onStop(StopStage.FINISH, this::reportPopRetries);
    }

    /** By default, Apache RocketMQ does not read the topics that these retries are in. */
    private void reportPopRetries(StopReport report) {
        List<String> topics = storage.role().isMaster() ? mover.pendingPopRetryTopics() : List.of();
        if (!topics.isEmpty()) {
            report.problem("retries in " + topics.get(0)
                    + (topics.size() > 1 ? " and " + (topics.size() - 1) + " more topics" : "")
                    + " wait for its next start; Apache RocketMQ delivers them only with enableRetryTopicV2=true");
        }
    }
}
