package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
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
        @Nullable String clientId,
        @Nullable String group,
        @Nullable String namespace,
        @Nullable Subscription subscription)
        implements Request {
    public static final RequestSpec<CheckClientConfig> SPEC =
            new RequestSpec<>(46, "CHECK_CLIENT_CONFIG", CheckClientConfig::decode);

    private static CheckClientConfig decode(Command command) {
        String what = SPEC.name();
        if (!command.body().hasRemaining()) {
            return new CheckClientConfig(null, null, null, null);
        }
        return Json.read(what, command.body(), json -> {
            String[] texts = new String[3];
            Subscription[] subscription = new Subscription[1];
            Json.object(what, json, (name, value) -> {
                switch (name) {
                    case "clientId" -> texts[0] = BoundedText.name(what, name, value);
                    case "group" -> texts[1] = BoundedText.name(what, name, value);
                    case "namespace" -> texts[2] = BoundedText.name(what, name, value);
                    case "subscriptionData" -> subscription[0] = QuerySubscriptionByConsumer.optional(value);
                    default -> value.skipChildren();
                }
            });
            return new CheckClientConfig(texts[0], texts[1], texts[2], subscription[0]);
        });
    }

    @Override
    public RequestSpec<CheckClientConfig> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            Membership.optional(json, "clientId", clientId);
            Membership.optional(json, "group", group);
            Membership.optional(json, "namespace", namespace);
            if (subscription != null) {
                json.writeFieldName("subscriptionData");
                subscription.write(json);
            }
            json.writeEndObject();
        }));
    }
}
