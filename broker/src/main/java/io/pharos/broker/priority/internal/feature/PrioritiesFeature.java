package io.pharos.broker.priority.internal.feature;

import io.pharos.broker.feature.internal.Contributions;
import io.pharos.broker.feature.internal.Feature;
import io.pharos.broker.priority.internal.PriorityStage;

/** Stores a message in the queue of its priority. */
public final class PrioritiesFeature implements Feature {
    @Override
    public void contribute(Contributions broker) {
        broker.sendStage(new PriorityStage());
    }
}
