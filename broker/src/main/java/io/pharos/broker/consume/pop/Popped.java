package io.pharos.broker.consume.pop;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntBinaryOperator;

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
     * @param runStart the offset of the first message of its run, if it follows one; otherwise -1
     */
    record Delivery(GroupQueue queue, MessageRecord record, int retries, long runStart) {
        Delivery(GroupQueue queue, MessageRecord record, int retries) {
            this(queue, record, retries, -1);
        }

        private int count(IntBinaryOperator rule) {
            return rule.applyAsInt(record.reconsumeTimes(), retries);
        }
    }

    /** The positions of the messages of each run. */
    List<List<Integer>> runs() {
        List<List<Integer>> runs = new ArrayList<>();
        if (isInReadOrder || deliveries.stream().allMatch(delivery -> delivery.runStart < 0)) {
            return runs;
        }
        // An offset's entry is replaced in each queue before the messages that follow it.
        Map<Long, List<Integer>> byStart = new HashMap<>();
        for (int position = 0; position < deliveries.size(); position++) {
            Delivery delivery = deliveries.get(position);
            if (delivery.runStart < 0) {
                byStart.put(delivery.record.queueOffset(), new ArrayList<>());
            }
            List<Integer> run = requireNonNull(
                    byStart.get(delivery.runStart < 0 ? delivery.record.queueOffset() : delivery.runStart));
            run.add(position);
            if (run.size() == 2) {
                runs.add(run);
            }
        }
        return runs;
    }

    /** The records of the response. Neighbors in the log share a buffer if possible, so that large runs are not copied. */
    List<ByteBuffer> body() {
        return body(Integer::sum);
    }

    /** The same with a rule that gives each record's retry count, from the stored one and from pop's retries. */
    List<ByteBuffer> body(IntBinaryOperator retryCount) {
        List<ByteBuffer> parts = new ArrayList<>();
        boolean deliversAllAsStored = isInReadOrder
                && reads.stream().mapToInt(ReadResult::messages).sum() == deliveries.size()
                && deliveries.stream()
                        .allMatch(delivery -> delivery.count(retryCount) == delivery.record.reconsumeTimes());
        if (deliversAllAsStored) {
            reads.forEach(read -> parts.addAll(read.buffers()));
            return parts;
        }
        for (Delivery delivery : deliveries) {
            MessageRecord record = delivery.record;
            int count = delivery.count(retryCount);
            if (count == record.reconsumeTimes()) {
                parts.add(record.bytes());
            } else {
                parts.addAll(Records.withReconsumeTimes(record, count));
            }
        }
        return parts;
    }

    void release() {
        reads.forEach(ReadResult::release);
    }
}
