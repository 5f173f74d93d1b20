package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * CHECK_CLIENT_CONFIG (46): before it starts, a client checks that the broker supports a subscription with a non-tag
 * filter.
 *
 * <p>Responses: 0; 1 if the filter type is not supported; 23 if the expression is invalid. Source: Apache RocketMQ's
 * {@code CheckClientRequestBody} and {@code ClientManageProcessor}.
 *
 * @param clientId null if absent
 * @param group null if absent
 * @param namespace null for none
 * @param subscription null when there is nothing to check
 */
public record CheckClientConfig(
        @Field(maxLength = BoundedText.MAX_NAME_CHARS) @Nullable
        String clientId,

        @Field(maxLength = BoundedText.MAX_NAME_CHARS) @Nullable
        String group,

        @Field(maxLength = BoundedText.MAX_NAME_CHARS) @Nullable
        String namespace,

        @Field("subscriptionData") @Nullable Subscription subscription)
        implements Request {
    public static final RequestSpec<CheckClientConfig> SPEC =
            new RequestSpec<>(46, "CHECK_CLIENT_CONFIG", CheckClientConfig::decode);

    private static CheckClientConfig decode(Command command) {
        return command.body().hasRemaining()
                ? ApacheJson.MAPPER.decode(SPEC.name(), command.body(), CheckClientConfig.class)
                : new CheckClientConfig(null, null, null, null);
    }

    @Override
    public RequestSpec<CheckClientConfig> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(ApacheJson.MAPPER.encode(this));
    }
}
