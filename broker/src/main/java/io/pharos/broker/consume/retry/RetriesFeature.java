package io.pharos.broker.consume.retry;

import io.pharos.broker.consume.pop.PopListener;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.broker.send.timer.ApacheDestination;
import io.pharos.broker.send.timer.Timers;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.pop.ListPopRetries;
import java.util.stream.Collectors;

/** Brings a group's retries to its consumers, whether they pull or pop. */
public final class RetriesFeature implements Feature {
    private final RetryMover mover;
    private final ApacheRetries apache;
    private final long apacheSlotMillis;

    public RetriesFeature(
            RetryMover.Sources sources, StorageFeature storage, GroupQueues queues, Groups groups, Timers timers) {
        apache = new ApacheRetries(sources, groups, timers);
        apacheSlotMillis = storage.apacheTimerSlotMillis();
        mover = new RetryMover(sources, storage.scheduler());
        queues.onRetriesRead(mover::pulling);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.masterService(mover);
        broker.job(mover.job());
        broker.extend(PopListener.class, mover);
        broker.extend(ApacheDestination.class, apache);
        broker.wayBack(WayBack.shared(
                        "Retries of pop, gRPC and HTTP consumers",
                        "The stop hands them over with their due times, for `%RETRY%GROUP_TOPIC`. Those of a group with order repeat at once.")
                .checking(
                        GetWayBack.Kind.STEP,
                        () -> WayBack.phrase("retries in ", mover.pendingPopRetryTopics(), ""),
                        " wait for its next start; Apache RocketMQ delivers them only with enableRetryTopicV2=true, or after 'pharos go-back'")
                .checking(
                        GetWayBack.Kind.STEP,
                        () -> WayBack.phrase(
                                "the waiting retries of the groups ",
                                apache.movable().stream()
                                        .map(ListPopRetries.Retry::group)
                                        .collect(Collectors.toSet()),
                                ""))
                .checking(
                        GetWayBack.Kind.LOSS,
                        () -> WayBack.phrase(
                                "retries of the groups ",
                                apache.groupsWithUnreadableRetries(),
                                ", which no pop would read; let their consumers finish them"))
                .handingOver(apache::handOver)
                .takingOver(() -> apache.takeOver(apacheSlotMillis)));
    }
}
