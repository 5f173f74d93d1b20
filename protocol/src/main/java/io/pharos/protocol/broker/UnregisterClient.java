package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * UNREGISTER_CLIENT (35): a client leaves a group, or one of each kind.
 *
 * <p>Responses: 0 always. Source: Apache RocketMQ's {@code UnregisterClientRequestHeader}.
 *
 * @param clientId not blank
 * @param producerGroup null for none
 * @param consumerGroup null for none
 */
public record UnregisterClient(
        String clientId,
        @Nullable String producerGroup,
        @Nullable String consumerGroup) implements Request {
    public static final RequestSpec<UnregisterClient> SPEC =
            new RequestSpec<>(35, "UNREGISTER_CLIENT", UnregisterClient::decode);

    private static UnregisterClient decode(Command command) {
        FieldReader fields = new FieldReader("UNREGISTER_CLIENT", command.ext());
        return new UnregisterClient(
                fields.text("clientID"), fields.optionalText("producerGroup"), fields.optionalText("consumerGroup"));
    }

    @Override
    public RequestSpec<UnregisterClient> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("clientID", clientId)
                .put("producerGroup", producerGroup)
                .put("consumerGroup", consumerGroup)
                .build();
    }
}
