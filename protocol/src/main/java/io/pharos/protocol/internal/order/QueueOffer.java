package io.pharos.protocol.internal.order;

import org.jspecify.annotations.Nullable;

/**
 * What a master contributes to the placement of a topic's keys.
 *
 * @param queues those that its settings open for writes, whether or not its disk has room; negative if it does not say
 * @param hasRoutedProducers see {@link GetSlots.Placement#ROUTE}
 * @param routeUse of those producers; null if it does not know
 */
public record QueueOffer(
        int queues, boolean hasRoutedProducers, @Nullable RouteUse routeUse) {
    /** Stands in for a master of Pharos 1.3.0, which finishes a move, but begins none. */
    public static QueueOffer unknown(boolean hasRoutedProducers) {
        return new QueueOffer(-1, hasRoutedProducers, null);
    }

    public boolean isKnown() {
        return queues >= 0;
    }
}
