package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * BATCH_ACK_MESSAGE (200151): acknowledges several popped messages.
 *
 * <p>Responses: 0; 17; 208 if the list is empty or a receipt is not valid. Source: Apache RocketMQ's {@code
 * BatchAckMessageRequestBody}.
 */
public record BatchAck(String brokerName, List<Entry> entries) implements Request {
    public static final RequestSpec<BatchAck> SPEC = new RequestSpec<>(200_151, "BATCH_ACK_MESSAGE", BatchAck::decode);

    private static final String WHAT = "BATCH_ACK_MESSAGE";
    private static final int MAX_MESSAGES = 10_000;

    public BatchAck {
        entries = List.copyOf(entries);
    }

    /**
     * Messages of one pop from one queue.
     *
     * @param topic that was popped from, also for a retry
     * @param receipt of any of the messages
     * @param offsets at least the receipt's start offset
     */
    public record Entry(String group, String topic, PopReceipt receipt, List<Long> offsets) {
        public Entry {
            offsets = List.copyOf(offsets);
        }

        private void write(JsonGenerator json) throws IOException {
            BitSet bits = new BitSet();
            offsets.forEach(offset -> bits.set(Math.toIntExact(offset - receipt.startOffset())));
            json.writeStartObject();
            json.writeBinaryField("b", bits.toByteArray());
            json.writeStringField("c", group);
            json.writeNumberField("it", receipt.invisibleMillis());
            json.writeNumberField("pt", receipt.popTime());
            json.writeNumberField("q", receipt.queueId());
            json.writeStringField("r", Integer.toString(receipt.retryFlag()));
            json.writeNumberField("rq", receipt.reviveQueueId());
            json.writeNumberField("so", receipt.startOffset());
            json.writeStringField("t", topic);
            json.writeEndObject();
        }
    }

    private static BatchAck decode(Command command) {
        String[] brokerName = {""};
        List<Entry> entries = new ArrayList<>();
        int[] remaining = {MAX_MESSAGES};
        if (command.body().hasRemaining()) {
            Json.read(WHAT, command.body(), json -> {
                Json.object(WHAT, json, (name, value) -> {
                    switch (name) {
                        case "brokerName" -> brokerName[0] = Objects.requireNonNullElse(Json.text(value), "");
                        case "acks" ->
                            Json.list(WHAT, value, element -> {
                                Entry entry = readEntry(JsonFields.read(WHAT, element), remaining[0]);
                                remaining[0] -= Math.max(1, entry.offsets.size());
                                entries.add(entry);
                            });
                        default -> value.skipChildren();
                    }
                });
                return entries;
            });
        }
        return new BatchAck(brokerName[0], entries);
    }

    private static Entry readEntry(JsonFields fields, int remaining) {
        BitSet bits = BitSet.valueOf(Base64.getDecoder().decode(fields.text("b", "bitSet")));
        if (Math.max(1, bits.cardinality()) > remaining) {
            throw Json.refused(WHAT, "it names more than " + MAX_MESSAGES + " messages; send several requests");
        }
        long start = fields.number("so", "startOffset");
        PopReceipt receipt = new PopReceipt(
                start,
                fields.number("pt", "popTime"),
                fields.number("it", "invisibleTime"),
                Math.toIntExact(fields.number("rq", "reviveQueueId")),
                Math.toIntExact(fields.number("r", "retry")),
                "",
                Math.toIntExact(fields.number("q", "queueId")),
                start);
        List<Long> offsets = new ArrayList<>();
        for (int bit = bits.nextSetBit(0); bit >= 0; bit = bits.nextSetBit(bit + 1)) {
            offsets.add(start + bit);
        }
        return new Entry(fields.name("c", "consumerGroup"), fields.name("t", "topic"), receipt, offsets);
    }

    @Override
    public RequestSpec<BatchAck> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            json.writeArrayFieldStart("acks");
            for (Entry entry : entries) {
                entry.write(json);
            }
            json.writeEndArray();
            json.writeStringField("brokerName", brokerName);
            json.writeEndObject();
        }));
    }
}
