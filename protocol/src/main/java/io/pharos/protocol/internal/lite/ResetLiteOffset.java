package io.pharos.protocol.internal.lite;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;

/**
 * RESET_LITE_OFFSET (31192): moves a group back or forward in one lite topic, and ends its current delivery. An
 * extension.
 *
 * <p>Responses: 0 with the new {@link #OFFSET}; 22 if the broker does not have the name; 26; 29.
 */
public record ResetLiteOffset(String group, String topic, String liteTopic, LiteSubscription.Start start)
        implements DeclaredRequest {
    public static final RequestSpec<ResetLiteOffset> SPEC =
            new RequestSpec<>(31_192, "RESET_LITE_OFFSET", ResetLiteOffset::decode);

    /** The field of the response. */
    public static final String OFFSET = "offset";

    private static ResetLiteOffset decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new ResetLiteOffset(
                fields.text("consumerGroup"),
                fields.text("topic"),
                fields.text("liteTopic"),
                new LiteSubscription.Start(
                        LiteSubscription.named(LiteSubscription.Start.Type.class, fields.text("optionType")),
                        fields.number("optionValue", 0, Long.MAX_VALUE)));
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", group)
                .put("topic", topic)
                .put("liteTopic", liteTopic)
                .put("optionType", start.type())
                .put("optionValue", start.value())
                .build();
    }
}
