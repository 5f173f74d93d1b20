package io.pharos.broker;

import io.pharos.store.ArrivalListener;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards arrival events to listeners. They are set later, because the store is created before the rest of the broker.
 */
final class Arrivals implements ArrivalListener {
    private static final Logger LOG = LoggerFactory.getLogger(Arrivals.class);

    private volatile List<ArrivalListener> targets = List.of();

    void deliverTo(ArrivalListener... listeners) {
        targets = List.of(listeners);
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        for (ArrivalListener listener : targets) {
            try {
                listener.arrived(topic, queueId, nextOffset);
            } catch (RuntimeException failure) {
                // The message is stored, so the failure must not affect its producer or the other listeners.
                LOG.error(
                        "arrival listener failed, delivery may be delayed topic=[{}] queue=[{}]",
                        topic,
                        queueId,
                        failure);
            }
        }
    }
}
