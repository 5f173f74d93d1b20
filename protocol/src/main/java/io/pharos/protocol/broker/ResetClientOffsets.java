package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * RESET_CONSUMER_CLIENT_OFFSET (220), one-way, from the broker: an operator has reset a group's offsets. Apache
 * RocketMQ 4.x sends it; later brokers report a reset in the next pull response. Source:
 * {@code Broker2Client.resetOffset}.
 *
 * @param topic not blank
 * @param group not blank
 * @param offsets where to resume
 */
public record ResetClientOffsets(String topic, String group, ResetOffsets offsets) implements Request {
    public static final RequestSpec<ResetClientOffsets> SPEC =
            new RequestSpec<>(220, "RESET_CONSUMER_CLIENT_OFFSET", ResetClientOffsets::decode);

    private static ResetClientOffsets decode(Command command) {
        FieldReader fields = new FieldReader("RESET_CONSUMER_CLIENT_OFFSET", command.ext());
        return new ResetClientOffsets(fields.text("topic"), fields.text("group"), ResetOffsets.decode(command.body()));
    }

    @Override
    public RequestSpec<ResetClientOffsets> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("topic", topic).put("group", group).build();
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(offsets.encode());
    }
}
