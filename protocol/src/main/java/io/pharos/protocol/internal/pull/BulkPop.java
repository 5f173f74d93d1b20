package io.pharos.protocol.internal.pull;

import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.message.MessageRecord;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A pop that may deliver more messages than Apache RocketMQ allows. A broker without this extension ignores the field, and
 * serves the ordinary pop.
 *
 * @param maxMessages replaces that of the ordinary pop
 * @param sparesLastAttempts the broker does not count the delivery of a retry that would be the message's last
 */
public record BulkPop(PopMessage pop, int maxMessages, boolean sparesLastAttempts, KeyRuns runs) implements Request {
    public static final int MAX_MESSAGES = 1_000;

    private static final String MAX_FIELD = "pharosMaxMessages";
    private static final String SPARE_FIELD = "pharosSpareLastAttempts";
    private static final String RESPONSE_FIELD = "pharosBulk";
    private static final String LAST_ATTEMPTS_FIELD = "pharosLastAttempts";

    public BulkPop(PopMessage pop, int maxMessages) {
        this(pop, maxMessages, false, KeyRuns.NEVER);
    }

    /** Reads the header of a POP_MESSAGE request. */
    public static boolean sparesLastAttemptsOf(ExtFields request) {
        return "true".equals(request.get(SPARE_FIELD));
    }

    /** The limit in the header of a POP_MESSAGE request; 0 for an ordinary pop. */
    public static int maxMessagesOf(ExtFields request) {
        Long max = new FieldReader(PopMessage.SPEC.name(), request).optionalNumber(MAX_FIELD, 1, Integer.MAX_VALUE);
        return max == null ? 0 : (int) Math.min(max, MAX_MESSAGES);
    }

    /**
     * The header of a response with messages. It needs no lists of offsets.
     *
     * @param lastAttempts the positions of the messages that the group does not retry again
     * @param runs see {@link KeyRuns#encode}
     */
    public static ExtFields response(PopMessage.Answer answer, IntStream lastAttempts, Iterable<List<Integer>> runs) {
        ExtFields.Builder all = ExtFields.builder();
        answer.toExt().forEach(all::put);
        String positions = lastAttempts.mapToObj(Integer::toString).collect(Collectors.joining(","));
        if (!positions.isEmpty()) {
            all.put(LAST_ATTEMPTS_FIELD, positions);
        }
        return all.put(KeyRuns.FIELD, KeyRuns.encode(runs))
                .put(RESPONSE_FIELD, true)
                .build();
    }

    /** Tests the position of a message in a {@link #response}. */
    public static IntPredicate lastAttempts(ExtFields response) {
        String positions = response.get(LAST_ATTEMPTS_FIELD);
        if (positions == null) {
            return position -> false;
        }
        List<String> listed = List.of(positions.split(",", -1));
        return position -> listed.contains(Integer.toString(position));
    }

    /**
     * Whether a response comes from a broker with this extension. Such a broker also fails a BATCH_ACK_MESSAGE that has an
     * invalid receipt, and supports {@code suspend}.
     */
    public static boolean isServed(ExtFields response) {
        return response.get(RESPONSE_FIELD) != null;
    }

    /** The receipt of a record of a {@link #response}. */
    public static PopReceipt receipt(PopMessage.Answer answer, MessageRecord record, String brokerName) {
        return new PopReceipt(
                record.queueOffset(),
                answer.popTime(),
                answer.invisibleMillis(),
                answer.reviveQueueId(),
                PopReceipt.retryFlag(record.topic()),
                brokerName,
                record.queueId(),
                record.queueOffset());
    }

    @Override
    public RequestSpec<?> spec() {
        return PopMessage.SPEC;
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        pop.toExt().forEach(all::put);
        if (sparesLastAttempts) {
            all.put(SPARE_FIELD, true);
        }
        if (runs != KeyRuns.NEVER) {
            all.put(KeyRuns.FIELD, runs);
        }
        return all.put(MAX_FIELD, maxMessages).build();
    }
}
