package io.pharos.broker.core.queue;

import io.pharos.base.Scheduler;
import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.core.feature.StopStage;

/** The source from which pull and pop read, and the registry in which they wait. */
public final class QueuesFeature implements Feature {
    private final Scheduler timer;
    private final LongPolls polls;

    public QueuesFeature(FeatureContext context, QueueSource source) {
        timer = context.timer();
        polls = new LongPolls(source, context.memory(), context.clock());
    }

    @Override
    public void contribute(Contributions broker) {
        broker.extensionPoint(polls.limitsPoint());
        broker.extensionPoint(polls.pausedPoint());
        broker.onArrival(polls);
        broker.onStart(() -> polls.start(timer));
        broker.onStop(StopStage.RELEASE, report -> polls.releaseAll());
    }

    public LongPolls polls() {
        return polls;
    }
}
