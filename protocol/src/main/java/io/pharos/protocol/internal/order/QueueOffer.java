package io.pharos.protocol.internal.order;

/**
 * What a master contributes to the placement of a topic's keys.
 *
 * @param queues those that its settings open for writes, whether or not its disk has room; negative if it does not say
 * @param hasRoutedProducers see {@link GetSlots.Placement#ROUTE}
 */
public record QueueOffer(int queues, boolean hasRoutedProducers) {
    /** Stands in for a master of Pharos 1.3.0, which finishes a move, but begins none. */
    public static QueueOffer unknown(boolean hasRoutedProducers) {
        return new QueueOffer(-1, hasRoutedProducers);
    }

    public boolean isKnown() {
        return queues >= 0;
    }
}
