package io.pharos.protocol.internal.pull;

import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A pop whose body acknowledges earlier messages of its group and topic, so that both need one round trip and one log record.
 * Unless the response confirms them, the client repeats them in a request of their own. Apache RocketMQ ignores the body.
 */
public record CarriedAcks(Request pop, List<BatchAck.Entry> entries) implements Request {
    public static final int MAX_MESSAGES = 1_000;

    private static final String FIELD = "pharosAcks";

    /** What a response says about them. */
    public enum Result {
        STORED,
        /** A receipt is not valid. The others count. */
        REFUSED,
        /** The pop has failed, or the broker lacks this extension. */
        UNKNOWN;

        public static Result of(Command response) {
            String stored = response.ext().get(FIELD);
            return stored == null ? UNKNOWN : stored.equals("true") ? STORED : REFUSED;
        }
    }

    /** Those that a pop carries; empty for none. */
    public static List<BatchAck.Entry> of(PopMessage pop, Command request) {
        return request.ext().get(FIELD) == null
                ? List.of()
                : Wire.decode("the body of POP_MESSAGE", request.body(), in -> read(pop, in));
    }

    /** Adds their result to the pop's response. */
    public static Reply confirm(Reply reply, boolean areStored) {
        ExtFields.Builder all = ExtFields.builder();
        reply.ext().forEach(all::put);
        return new Reply(reply.code(), reply.remark(), all.put(FIELD, areStored).build(), reply.body(), reply.lent());
    }

    private static List<BatchAck.Entry> read(PopMessage pop, DataInputStream in) throws IOException {
        List<BatchAck.Entry> entries = new ArrayList<>();
        int left = MAX_MESSAGES;
        while (in.available() > 0) {
            PopReceipt receipt = new PopReceipt(0, in.readLong(), 0, in.readInt(), in.readByte(), "", in.readInt(), 0);
            int count = in.readUnsignedShort();
            left -= count;
            if (count == 0 || left < 0) {
                throw new IOException("it must acknowledge 1 to " + MAX_MESSAGES + " messages");
            }
            List<Long> offsets = new ArrayList<>(count);
            while (offsets.size() < count) {
                offsets.add(in.readLong());
            }
            entries.add(new BatchAck.Entry(pop.group(), pop.topic(), receipt, offsets));
        }
        return entries;
    }

    private void write(DataOutput out) throws IOException {
        for (BatchAck.Entry entry : entries) {
            out.writeLong(entry.receipt().popTime());
            out.writeInt(entry.receipt().reviveQueueId());
            out.writeByte(entry.receipt().retryFlag());
            out.writeInt(entry.receipt().queueId());
            out.writeShort(entry.offsets().size());
            for (long offset : entry.offsets()) {
                out.writeLong(offset);
            }
        }
    }

    @Override
    public RequestSpec<?> spec() {
        return pop.spec();
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        pop.toExt().forEach(all::put);
        return all.put(FIELD, true).build();
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, CarriedAcks::write));
    }
}
