package io.pharos.broker.pop.internal;

import io.pharos.broker.queue.internal.ReadResult;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The result of a pop or peek. The records are views of the commit log until {@link #release} is called.
 *
 * @param deliveries grouped by queue, in order of offset within each
 * @param remaining messages in the examined queues that were never delivered
 * @param isInReadOrder whether the deliveries have the order of the reads
 */
record Popped(long popTime, List<Delivery> deliveries, long remaining, List<ReadResult> reads, boolean isInReadOrder) {
    static final Popped NOTHING = new Popped(0, List.of(), 0, List.of());

    private static final Comparator<Delivery> BY_POSITION = Comparator.<Delivery>comparingInt(
                    delivery -> delivery.queue.queueId())
            .thenComparing(delivery -> delivery.queue.topic())
            .thenComparingLong(delivery -> delivery.record.queueOffset());

    Popped(long popTime, List<Delivery> deliveries, long remaining, List<ReadResult> reads) {
        this(popTime, deliveries, remaining, reads, true);
    }

    /** For deliveries that were read in any order. */
    static Popped sorted(long popTime, List<Delivery> deliveries, long remaining, List<ReadResult> reads) {
        deliveries.sort(BY_POSITION);
        return new Popped(popTime, deliveries, remaining, reads, false);
    }

    /**
     * A message.
     *
     * @param retries earlier deliveries that count toward the retry limit
     */
    record Delivery(GroupQueue queue, MessageRecord record, int retries) {}

    /** The records of the response. Neighbors in the log share a buffer if possible, so that large runs are not copied. */
    List<ByteBuffer> body() {
        List<ByteBuffer> parts = new ArrayList<>();
        boolean deliversAllAsStored = isInReadOrder
                && reads.stream().mapToInt(ReadResult::messages).sum() == deliveries.size()
                && deliveries.stream().allMatch(delivery -> delivery.retries == 0);
        if (deliversAllAsStored) {
            reads.forEach(read -> parts.addAll(read.buffers()));
            return parts;
        }
        for (Delivery delivery : deliveries) {
            MessageRecord record = delivery.record;
            if (delivery.retries == 0) {
                parts.add(record.bytes());
            } else {
                parts.addAll(Records.withReconsumeTimes(record, record.reconsumeTimes() + delivery.retries));
            }
        }
        return parts;
    }

    void release() {
        reads.forEach(ReadResult::release);
    }
}
