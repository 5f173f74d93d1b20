package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * POLLING_INFO (200055): counts the pops that wait.
 *
 * <p>Responses: 0 with {@link #answer}. Source: Apache RocketMQ's {@code PollingInfoRequestHeader}.
 */
public record PollingInfo(String group, String topic, int queueId) implements Request {
    public static final RequestSpec<PollingInfo> SPEC = new RequestSpec<>(200_055, "POLLING_INFO", PollingInfo::decode);

    private static PollingInfo decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new PollingInfo(fields.text("consumerGroup"), fields.text("topic"), (int)
                fields.number("queueId", Integer.MIN_VALUE, Integer.MAX_VALUE));
    }

    /** Header of the response. */
    public static ExtFields answer(int waiting) {
        return ExtFields.of("pollingNum", Integer.toString(waiting));
    }

    @Override
    public RequestSpec<PollingInfo> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("queueId", queueId)
                .build();
    }
}
