package io.pharos.broker.frontend.send;

/** How a front end divides its messages among the queues of a topic. */
public interface Placement {
    /**
     * Whether ordering keys and idempotency keys go where Pharos's Java client puts them. Otherwise ordering keys follow
     * Apache RocketMQ's proxy, unless the topic's slots say otherwise.
     */
    boolean followsJavaClient();

    /** Whether a message without a key may go to another broker group, although this one could store it. */
    boolean spreads();

    /** Chooses among {@code count} queues for a message without a key. Equal identities get the same index. */
    int indexOf(String identity, int count);
}
