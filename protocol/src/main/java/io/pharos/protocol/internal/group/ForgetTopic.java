package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * FORGET_TOPIC (31254): removes a group's offsets, receipts and pop retries in one topic. An extension. Idempotent.
 *
 * <p>Responses: 0; 29 while a consumer of the group reads the topic.
 *
 * @param dryRun whether nothing is changed
 */
public record ForgetTopic(String group, String topic, boolean dryRun) implements Request {
    public static final RequestSpec<ForgetTopic> SPEC = new RequestSpec<>(31_254, "FORGET_TOPIC", ForgetTopic::decode);

    private static ForgetTopic decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new ForgetTopic(fields.text("consumerGroup"), fields.text("topic"), fields.flag("dryRun"));
    }

    @Override
    public RequestSpec<ForgetTopic> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("dryRun", dryRun)
                .build();
    }
}
