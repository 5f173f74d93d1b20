package io.pharos.client.producer;

import io.pharos.client.internal.Route;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.internal.lite.LiteTopics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Maps ordering keys to queues, as Apache's {@code SelectMessageQueueByHash} does, with one lane for each queue.
 *
 * <p>A key that moves to another queue can be consumed out of order. So a broker that disappears keeps its keys long enough
 * to restart, and keys move only while no ordered request is in flight. Not thread-safe.
 */
final class OrderedLanes {
    static final long RESTART_NANOS = Duration.ofMinutes(2).toNanos();

    private final Map<MessageQueue, Lane> lanes = new HashMap<>();
    private final Map<String, Long> missingSince = new HashMap<>();
    /** Holds new messages while there is no layout, or it is about to change. */
    private final Lane unmapped = new Lane();

    private List<MessageQueue> layout = List.of();
    private List<MessageQueue> target = List.of();
    private boolean changing;

    /** Returns false if the message certainly has to wait for a response. */
    boolean add(PendingSend send) {
        Lane lane = unmapped;
        if (!changing && !layout.isEmpty()) {
            int hash = (int) send.message.orderingHash();
            int index =
                    send.message.lite() ? LiteTopics.queueIndex(hash, layout.size()) : Math.abs(hash % layout.size());
            MessageQueue queue = send.uncertainAt == null ? layout.get(index) : send.uncertainAt;
            lane = lanes.computeIfAbsent(queue, absent -> new Lane());
        }
        lane.add(send);
        return lane.requests == 0;
    }

    /** Call it on each route change, and periodically while messages wait. */
    void update(Route route, long nowNanos) {
        missingSince.keySet().removeIf(broker -> route.master(broker) != null);
        SortedSet<MessageQueue> queues = new TreeSet<>(route.writable());
        for (MessageQueue queue : target) {
            if (route.master(queue.brokerName()) == null
                    && nowNanos - missingSince.computeIfAbsent(queue.brokerName(), name -> nowNanos) < RESTART_NANOS) {
                queues.add(queue);
            }
        }
        List<MessageQueue> updated = route.fixedOrder().isEmpty() ? List.copyOf(queues) : route.fixedOrder();
        changing |= !updated.equals(target);
        target = updated;
    }

    /** Offers each lane that has messages and no request in flight. */
    void forEachReady(BiConsumer<MessageQueue, Lane> action) {
        if (changing && !tryRemap()) {
            return;
        }
        lanes.forEach((queue, lane) -> {
            if (lane.requests == 0 && !lane.isEmpty()) {
                action.accept(queue, lane);
            }
        });
    }

    /** All lanes; a key's older messages come first. */
    List<Lane> all() {
        List<Lane> all = new ArrayList<>(lanes.values());
        all.add(unmapped);
        return all;
    }

    private boolean tryRemap() {
        if (lanes.values().stream().anyMatch(lane -> lane.requests > 0)) {
            return false;
        }
        List<PendingSend> waiting = new ArrayList<>();
        all().forEach(lane -> lane.remove(send -> true, waiting));
        lanes.clear();
        layout = target;
        changing = false;
        waiting.forEach(this::add);
        return true;
    }
}
