package io.pharos.protocol.internal.lite;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * NOTIFY_UNSUBSCRIBE_LITE (200073), one-way from a broker: another client has taken over an exclusive subscription.
 * Source: Apache RocketMQ's {@code NotifyUnsubscribeLiteRequestHeader}.
 */
public record NotifyUnsubscribeLite(String clientId, String group, String liteTopic) implements Request {
    public static final RequestSpec<NotifyUnsubscribeLite> SPEC =
            new RequestSpec<>(200_073, "NOTIFY_UNSUBSCRIBE_LITE", NotifyUnsubscribeLite::decode);

    private static NotifyUnsubscribeLite decode(Command command) {
        FieldReader fields = new FieldReader(SPEC.name(), command.ext());
        return new NotifyUnsubscribeLite(
                fields.text("clientId"), fields.text("consumerGroup"), fields.text("liteTopic"));
    }

    @Override
    public RequestSpec<NotifyUnsubscribeLite> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("clientId", clientId)
                .put("consumerGroup", group)
                .put("liteTopic", liteTopic)
                .build();
    }
}
