package io.pharos.broker.consume.lite;

import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;

/** The result of a pop. The records are views of the store until {@link #release} is called. */
record LitePopped(long popTime, List<Delivery> deliveries) {
    static final LitePopped NOTHING = new LitePopped(0, List.of());

    /** The result of a request that only waits, once a pop may find a message. */
    static final LitePopped AVAILABLE = new LitePopped(-1, List.of());

    /**
     * A message.
     *
     * @param offset in its lite topic
     * @param retries earlier deliveries that count toward the retry limit
     */
    record Delivery(String name, long offset, int retries, MessageRecord record, ReadResult read) {}

    void release() {
        deliveries.forEach(delivery -> delivery.read.release());
    }
}
