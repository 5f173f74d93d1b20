package io.pharos.protocol.internal.order;

import java.util.List;

/**
 * What a master contributes to the placement of a topic's keys.
 *
 * @param queues those that its settings open for writes, whether or not its disk has room
 * @param hasRoutedProducers see {@link GetSlots.Placement#ROUTE}
 * @param routeUse of those producers
 */
public record QueueOffer(int queues, boolean hasRoutedProducers, RouteUse routeUse, Senders senders) {
    /**
     * The producers of the topic.
     *
     * @param formulas those of the sends that have named their key
     * @param hasTransactions whether such a send may commit into its old queue after a move
     * @param needsSlots whether the topic has such sends, and is ordered or read in order
     * @param needsRecord whether it lacks those slots, or a record of a formula
     * @param isLevelFree see {@link GetSlots.Status}
     * @param storeAccepts false while the store refuses writes, which closes the queues in the route but moves no key
     */
    public record Senders(
            List<GetSlots.Placement> formulas,
            Gathering gathering,
            boolean hasTransactions,
            boolean needsSlots,
            boolean needsRecord,
            boolean isLevelFree,
            boolean servesGrpc,
            boolean storeAccepts) {}
}
