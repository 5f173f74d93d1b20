package io.pharos.app.generated.client;

import io.pharos.app.generated.model.Delivery;
import java.util.Comparator;
import java.util.List;

/** The pops of one kind of client, for one group and topic at one broker group. */
public interface Popper {
    /** The queue id that stands for all queues. Only raw requests can name another. */
    int ALL_QUEUES = -1;

    List<Delivery> pop(int queueId, int max, int invisibleMinutes);

    /** Returns whether the broker has accepted the receipt. */
    boolean acknowledge(Delivery delivery);

    /** As {@link #acknowledge}, in one request if the client can. */
    default List<Boolean> acknowledgeAll(List<Delivery> deliveries) {
        return deliveries.stream().map(this::acknowledge).toList();
    }

    /** Returns whether the broker has accepted the receipt. */
    boolean changeInvisibleTime(Delivery delivery, int minutes, boolean suspend);

    /** Whether it can put a message back without counting a retry. */
    default boolean canSuspend() {
        return true;
    }

    /** In the order of their queues, because the queue with which a pop begins depends on the real time. */
    static List<Delivery> sorted(List<Delivery> deliveries) {
        return deliveries.stream()
                .sorted(Comparator.comparing(delivery -> delivery.queue().toString()))
                .toList();
    }
}
