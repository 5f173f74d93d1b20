package io.pharos.broker.pop.internal;

import io.pharos.broker.queue.internal.ReadResult;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;

/**
 * The result of a pop or peek. The records are views of the commit log until {@link #release} is called.
 *
 * @param deliveries grouped by queue, in order of offset within each
 * @param remaining messages in the examined queues that were never delivered
 */
record Popped(long popTime, List<Delivery> deliveries, long remaining, List<ReadResult> reads) {
    static final Popped NOTHING = new Popped(0, List.of(), 0, List.of());

    /**
     * A message.
     *
     * @param retries earlier deliveries that count toward the retry limit
     */
    record Delivery(GroupQueue queue, MessageRecord record, int retries) {}

    void release() {
        reads.forEach(ReadResult::release);
    }
}
