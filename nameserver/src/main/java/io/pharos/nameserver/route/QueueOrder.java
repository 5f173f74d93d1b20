package io.pharos.nameserver.route;

import io.pharos.protocol.internal.order.SlotPlans;
import io.pharos.protocol.internal.order.Slots;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The source of a route's {@code orderTopicConf}. Apache RocketMQ's Java and C++ producers send every message to the queues that
 * this field lists, whatever the rest of the route says about their groups. Immutable.
 */
sealed interface QueueOrder {
    /** The field for one response; null to leave it out. */
    @Nullable
    String textFor(RouteDecision decision);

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
     * The slots that the masters have published. Producers without keys use them too, so a response lists only its writable queues.
     *
     * <p>If some slots are elsewhere, a topic with one slot for each queue gets a plain route. From that, Pharos's clients of every
     * release compute the same placement, and wait for a group that is down. In other topics, only the unavailable slots move.
     */
    record FromSlots(Slots slots) implements QueueOrder {
        @Override
        public @Nullable String textFor(RouteDecision decision) {
            Map<String, Integer> writable = decision.writableQueues();
            if (writable.isEmpty()) {
                return null;
            }
            Slots confined = SlotPlans.confine(slots, writable);
            return slots.isPlain() && !confined.runs().equals(slots.runs()) ? null : confined.routeText();
        }
    }
}
