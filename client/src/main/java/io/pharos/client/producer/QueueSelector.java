package io.pharos.client.producer;

import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.MessageQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Round robin over a topic's writable queues, skipping brokers that are busy or have just failed. Not thread-safe. */
final class QueueSelector {
    private final AtomicInteger producerRequests;
    private Map<String, BrokerWindow> brokers = Map.of();
    private List<MessageQueue> queues = List.of();
    private int next = ThreadLocalRandom.current().nextInt(1 << 16);

    /** Takes the count of the requests in flight that all topics of the producer share. */
    QueueSelector(AtomicInteger producerRequests) {
        this.producerRequests = producerRequests;
    }

    void update(Route route) {
        Map<String, BrokerWindow> updated = new HashMap<>();
        for (MessageQueue queue : route.writable()) {
            updated.computeIfAbsent(queue.brokerName(), name -> {
                String address = Objects.requireNonNull(route.master(name));
                BrokerWindow known = brokers.get(name);
                return known != null && known.address.equals(address)
                        ? known
                        : new BrokerWindow(address, producerRequests);
            });
        }
        brokers = updated;
        queues = route.writable();
    }

    /** The writable brokers, by name. */
    Map<String, BrokerWindow> brokers() {
        return brokers;
    }

    /** As {@link #select}, among the queues of one broker. */
    @Nullable
    MessageQueue selectAt(String brokerName, boolean fullBatch, long nowNanos) {
        BrokerWindow broker = brokers.get(brokerName);
        if (broker == null || broker.isBackingOff(nowNanos) || !broker.hasCapacity(fullBatch)) {
            return null;
        }
        List<MessageQueue> own = queues.stream()
                .filter(queue -> queue.brokerName().equals(brokerName))
                .toList();
        return own.get(broker.nextTurn(own.size()));
    }

    /** The next queue that can take a request now; null when the messages have to wait. */
    @Nullable
    MessageQueue select(boolean fullBatch, long nowNanos) {
        boolean allAvoided = true;
        boolean anyCapacity = false;
        for (BrokerWindow broker : brokers.values()) {
            allAvoided &= broker.isAvoided(nowNanos);
            anyCapacity |= broker.hasCapacity(fullBatch);
        }
        for (int i = 0; anyCapacity && i < queues.size(); i++) {
            next = (next + 1) % queues.size();
            MessageQueue queue = queues.get(next);
            BrokerWindow broker = Objects.requireNonNull(brokers.get(queue.brokerName()));
            boolean skipped = allAvoided ? broker.isBackingOff(nowNanos) : broker.isAvoided(nowNanos);
            if (!skipped && broker.hasCapacity(fullBatch)) {
                return queue;
            }
        }
        return null;
    }
}
