package io.pharos.broker.retry.internal.feature;

import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.pop.internal.PopListener;
import io.pharos.broker.retry.internal.GroupQueues;
import io.pharos.broker.retry.internal.RetryMover;
import io.pharos.broker.schedule.internal.WorkLoop;

/** Brings a group's retries to its consumers, whether they pull or pop. */
public final class RetriesFeature implements Feature {
    private final RetryMover mover;

    public RetriesFeature(RetryMover.Sources sources, WorkLoop loop, GroupQueues queues) {
        mover = new RetryMover(sources, loop);
        queues.onRetriesRead(mover::pulling);
    }

    @Override
    public void contribute(Contributions broker) {
        broker.masterService(mover);
        broker.job(mover.job());
        broker.extend(PopListener.class, mover);
    }
}
