package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * QUERY_SUBSCRIPTION_BY_CONSUMER (345): the subscription of a group to a topic.
 *
 * <p>Responses: 0 with {@link Answer} as the body, without a subscription when there is none. Source: Apache RocketMQ's
 * {@code QuerySubscriptionByConsumerRequestHeader} and {@code AdminBrokerProcessor}.
 *
 * @param group not blank
 * @param topic null if absent
 */
public record QuerySubscriptionByConsumer(
        String group, @Nullable String topic) implements Request {
    public static final RequestSpec<QuerySubscriptionByConsumer> SPEC =
            new RequestSpec<>(345, "QUERY_SUBSCRIPTION_BY_CONSUMER", QuerySubscriptionByConsumer::decode);

    private static QuerySubscriptionByConsumer decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_SUBSCRIPTION_BY_CONSUMER", command.ext());
        return new QuerySubscriptionByConsumer(fields.text("group"), fields.optionalText("topic"));
    }

    static @Nullable Subscription optional(JsonParser json) throws IOException {
        return json.currentToken() == JsonToken.VALUE_NULL ? null : Subscription.read(json);
    }

    @Override
    public RequestSpec<QuerySubscriptionByConsumer> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("group", group).put("topic", topic).build();
    }

    /**
     * Body of the response. Source: Apache RocketMQ's {@code QuerySubscriptionResponseBody}.
     *
     * @param group the requested group
     * @param topic the requested topic; null if the request had none
     * @param subscription null for none
     */
    public record Answer(
            @Nullable String group,
            @Nullable String topic,
            @Nullable Subscription subscription) {
        private static final String WHAT = "subscription of a group";

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                Membership.optional(json, "group", group);
                if (subscription != null) {
                    json.writeFieldName("subscriptionData");
                    subscription.write(json);
                }
                Membership.optional(json, "topic", topic);
                json.writeEndObject();
            });
        }

        public static Answer decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                String[] texts = new String[2];
                Subscription[] subscription = new Subscription[1];
                Json.object(WHAT, json, (name, value) -> {
                    switch (name) {
                        case "group" -> texts[0] = Json.text(value);
                        case "topic" -> texts[1] = Json.text(value);
                        case "subscriptionData" -> subscription[0] = optional(value);
                        default -> value.skipChildren();
                    }
                });
                return new Answer(texts[0], texts[1], subscription[0]);
            });
        }
    }
}
