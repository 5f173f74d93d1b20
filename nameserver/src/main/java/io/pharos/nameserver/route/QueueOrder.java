package io.pharos.nameserver.route;

import io.pharos.protocol.internal.order.SlotPlans;
import io.pharos.protocol.internal.order.Slots;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What decides the queues of a topic's keys, beside the registrations of its brokers. Immutable. */
sealed interface QueueOrder {
    /**
     * The {@code orderTopicConf} of one response; null to leave it out. Apache RocketMQ's Java and C++ producers send every message to
     * the queues that it lists, whatever the rest of the route says about their groups.
     */
    @Nullable
    String textFor(RouteDecision decision);

    /** As {@link #textFor}, for a response that has only the {@link #offeredIn offered} queues. */
    default @Nullable String narrowedTextFor(RouteDecision decision) {
        return textFor(decision);
    }

    /** The only queues that a response offers to producers which follow routes, by broker group; null for all writable ones. */
    default @Nullable Map<String, Integer> offeredIn(RouteDecision decision) {
        return null;
    }

    /** By topic. An operator's entry takes precedence over slots. */
    static Map<String, QueueOrder> of(RouteSettings settings) {
        Map<String, QueueOrder> orders = new HashMap<>();
        settings.slots().forEach((topic, slots) -> orders.put(topic, new FromSlots(slots)));
        settings.orderConf().forEach((topic, text) -> orders.put(topic, new Configured(text)));
        return orders;
    }

    /** An entry of {@code ORDER_TOPIC_CONFIG}. It keeps keys in place through an outage, so only a fence of the whole topic hides it. */
    record Configured(String text) implements QueueOrder {
        @Override
        public @Nullable String textFor(RouteDecision decision) {
            return decision.isFenced() ? null : text;
        }
    }

    /**
     * The slots that the masters have published. With one slot for each writable queue, they leave the route as it is. During a
     * move, or just before one, the route offers only the queues with slots. That never hides a queue while one of those is unusable.
     */
    record FromSlots(Slots slots) implements QueueOrder {
        /** Only slots that are not plain need the field: those that Pharos 1.3.0 has stored, those of a detour, and of a move that waits for a broker group. */
        @Override
        public @Nullable String textFor(RouteDecision decision) {
            Map<String, Integer> writable = decision.writableQueues();
            return slots.isPlain() || writable.isEmpty()
                    ? null
                    : SlotPlans.confine(slots, writable, writable.keySet()).routeText();
        }

        /**
         * A selector may pick a queue by its index, so the one in which keys gather is listed once for each writable queue. A producer
         * that ignores the field, or drops its repeats, finds the same queue.
         */
        @Override
        public @Nullable String narrowedTextFor(RouteDecision decision) {
            long writable = decision.writableQueues().values().stream()
                    .mapToLong(Integer::longValue)
                    .sum();
            return slots.places().size() == 1 && writable > 1
                    ? String.join(
                            ";", Collections.nCopies((int) Math.min(writable, Slots.MAX_SLOTS), slots.routeText()))
                    : null;
        }

        @Override
        public @Nullable Map<String, Integer> offeredIn(RouteDecision decision) {
            Map<String, Integer> writable = decision.writableQueues();
            boolean isUsable = slots.isPlain()
                    && slots.runs().stream().allMatch(run -> run.count() <= writable.getOrDefault(run.broker(), 0));
            return isUsable
                    ? slots.runs().stream().collect(Collectors.toMap(Slots.Run::broker, Slots.Run::count))
                    : null;
        }
    }
}
