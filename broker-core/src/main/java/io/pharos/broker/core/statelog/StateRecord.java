package io.pharos.broker.core.statelog;

import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A change of broker state as an ordinary message, which Apache RocketMQ's slaves store like any other. The body is one
 * byte for the length of the component's name, the name, and the component's bytes.
 */
record StateRecord(String component, ByteBuffer change) {
    static final String TOPIC = "rmq_sys_PHAROS_STATE";

    /** Names the first record of an epoch. */
    static final String EPOCH = "epoch";

    /**
     * Names the record by which a master makes its slaves copy its state. It needs no feature level: a build that ignores it
     * keeps the state that it has derived from the log.
     */
    static final String RESYNC = "resync";

    /** In the prepared transaction offset, which no client can set, also through an Apache RocketMQ master. */
    private static final long MARK = Long.MIN_VALUE;

    static Message of(String component, byte[] change, Host broker) {
        return new Message(TOPIC, 0, 0, 0, 0, broker, 0, MARK, "", ByteBuffer.wrap(named(component, change)));
    }

    /** The record of an optional component is nested in an {@link #EPOCH} record, whose content earlier builds ignore. */
    static Message of(StateComponent component, byte[] change, Host broker) {
        return component.isOptional()
                ? of(EPOCH, named(component.name(), change), broker)
                : of(component.name(), change, broker);
    }

    private static byte[] named(String component, byte[] change) {
        byte[] name = component.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(1 + name.length + change.length)
                .put((byte) name.length)
                .put(name)
                .put(change)
                .array();
    }

    static boolean is(MessageRecord record, String topic) {
        return record.preparedOffset() == MARK && topic.equals(TOPIC);
    }

    static StateRecord decode(MessageRecord record) {
        if (!record.bodyIsIntact()) {
            throw new IllegalArgumentException("the checksum of the state record is wrong");
        }
        return read(record.body().slice());
    }

    /** The nested record if there is one, or else this one. */
    StateRecord unwrapped() {
        return component.equals(EPOCH) && change.hasRemaining() ? read(change.slice()) : this;
    }

    private static StateRecord read(ByteBuffer body) {
        byte[] name = new byte[body.get()];
        body.get(name);
        return new StateRecord(new String(name, StandardCharsets.US_ASCII), body.slice());
    }
}
