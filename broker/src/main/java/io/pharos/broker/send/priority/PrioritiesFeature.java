package io.pharos.broker.send.priority;

import io.pharos.broker.core.feature.Contributions;
import io.pharos.broker.core.feature.Feature;

/** Stores a message in the queue of its priority. */
public final class PrioritiesFeature implements Feature {
    @Override
    public void contribute(Contributions broker) {
        broker.sendStage(new PriorityStage());
    }
}
