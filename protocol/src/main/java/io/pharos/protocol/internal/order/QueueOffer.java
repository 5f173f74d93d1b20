package io.pharos.protocol.internal.order;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a master contributes to the placement of a topic's keys.
 *
 * @param queues those that its settings open for writes, whether or not its disk has room; negative if it does not say
 * @param hasRoutedProducers see {@link GetSlots.Placement#ROUTE}
 * @param routeUse of those producers; null if it does not know
 * @param senders null from Pharos 1.3.0 and 1.4.0
 */
public record QueueOffer(
        int queues,
        boolean hasRoutedProducers,
        @Nullable RouteUse routeUse,
        @Nullable Senders senders) {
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

    /** Stands in for a master of Pharos 1.3.0, which finishes a move, but begins none. */
    public static QueueOffer unknown(boolean hasRoutedProducers) {
        return new QueueOffer(-1, hasRoutedProducers, null, null);
    }

    public boolean isKnown() {
        return queues >= 0;
    }

    /** An earlier release gathers for any number of processes, and the owner cannot declare anything until it is upgraded. */
    Gathering gathering() {
        return senders != null ? senders.gathering : hasRoutedProducers ? Gathering.ALWAYS : Gathering.NO_PROCESS;
    }
}
