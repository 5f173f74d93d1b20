package io.pharos.broker;

import io.pharos.store.ArrivalListener;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells those who wait for messages. Nobody does before the broker is put together, which needs the store first. */
final class Arrivals implements ArrivalListener {
    private static final Logger LOG = LoggerFactory.getLogger(Arrivals.class);

    private volatile List<ArrivalListener> waiting = List.of();

    void deliverTo(ArrivalListener... listeners) {
        waiting = List.of(listeners);
    }

    @Override
    public void arrived(String topic, int queueId, long nextOffset) {
        for (ArrivalListener listener : waiting) {
            try {
                listener.arrived(topic, queueId, nextOffset);
            } catch (RuntimeException failure) {
                // The message is stored: neither its sender nor those who wait for the next one may pay for this.
                LOG.error(
                        "arrival listener failed, delivery may be delayed topic=[{}] queue=[{}]",
                        topic,
                        queueId,
                        failure);
            }
        }
    }
}
