package io.pharos.nameserver.kv;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.PublishSlots;
import io.pharos.protocol.internal.order.Slots;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots that masters publish for the routes of their topics. They are kept in the KV store, so that no route lacks them
 * after a restart. Thread-safe; changes block on disk I/O.
 */
public final class PublishedSlots {
    public static final String NAMESPACE = "PHAROS_SLOTS";

    private static final Logger LOG = LoggerFactory.getLogger(PublishedSlots.class);

    /** Ends the slots of a topic whose deletion this name server has missed, or whose brokers now run Apache RocketMQ. */
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    private final KvStore kv;
    private final Clock clock;
    private final Map<String, Long> publishedNanos = new HashMap<>();

    public PublishedSlots(KvStore kv, Clock clock) {
        this.kv = kv;
        this.clock = clock;
    }

    /** The slots of each topic that has fixed ones. */
    public static Map<String, Slots> fixed(KvStore kv) {
        Map<String, Slots> slots = new HashMap<>();
        kv.namespace(NAMESPACE).orElse(Map.of()).forEach((topic, text) -> slots.put(topic, parseStored(text)));
        slots.values().removeIf(stored -> !stored.isFixed());
        return Map.copyOf(slots);
    }

    private static Slots parseStored(String text) {
        try {
            return Slots.parse(text);
        } catch (IllegalArgumentException | RequestFailed editedByHand) {
            return Slots.NONE;
        }
    }

    public boolean contains(String topic) {
        return kv.get(NAMESPACE, topic).isPresent();
    }

    /** Stores slots unless it has newer ones. */
    public synchronized void publish(PublishSlots request) {
        try {
            String stored = kv.get(NAMESPACE, request.topic()).orElse("");
            if (Slots.parse(request.slots()).version() >= parseStored(stored).version()) {
                // Most requests repeat the slots, and each put copies those of all topics.
                if (!stored.equals(request.slots())) {
                    kv.put(NAMESPACE, request.topic(), request.slots());
                }
                publishedNanos.put(request.topic(), clock.monotonicNanos());
            }
        } catch (IOException | IllegalArgumentException failure) {
            throw new RequestFailed(ResponseCode.SYSTEM_ERROR, "slots not stored: " + failure.getMessage());
        }
    }

    /** Removes the slots of a topic. After a failure, they expire later. */
    public synchronized void remove(String topic) {
        try {
            kv.delete(NAMESPACE, topic);
            publishedNanos.remove(topic);
        } catch (IOException failure) {
            LOG.warn("slots not removed topic=[{}] reason=[{}]", Quoted.bounded(topic), failure.getMessage());
        }
    }

    /** Removes the slots that no master publishes any longer. */
    public synchronized void expire() {
        long now = clock.monotonicNanos();
        for (String topic : kv.namespace(NAMESPACE).orElse(Map.of()).keySet()) {
            if (now - publishedNanos.computeIfAbsent(topic, loaded -> now) > LIFETIME.toNanos()) {
                remove(topic);
            }
        }
    }
}
