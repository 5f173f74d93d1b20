package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * GET_CONSUMER_RUNNING_INFO (307): an administrator requests a consumer's runtime state, and the broker forwards the
 * request to the client.
 *
 * <p>Responses: the client's response unchanged; 1 if the client is not connected; 207 if it does not respond. Source:
 * Apache RocketMQ's {@code GetConsumerRunningInfoRequestHeader} and {@code AdminBrokerProcessor}.
 *
 * @param consumerGroup not blank
 * @param clientId not blank
 * @param stacks whether to include the stack traces of all threads
 */
public record GetConsumerRunningInfo(String consumerGroup, String clientId, boolean stacks) implements Request {
    public static final RequestSpec<GetConsumerRunningInfo> SPEC =
            new RequestSpec<>(307, "GET_CONSUMER_RUNNING_INFO", GetConsumerRunningInfo::decode);

    private static GetConsumerRunningInfo decode(Command command) {
        FieldReader fields = new FieldReader("GET_CONSUMER_RUNNING_INFO", command.ext());
        return new GetConsumerRunningInfo(
                fields.text("consumerGroup"), fields.text("clientId"), fields.flag("jstackEnable"));
    }

    /** Reads the consumer's subscriptions from a response body. */
    public static List<Subscription> decodeSubscriptions(ByteBuffer body) {
        String what = "consumer running info";
        return ObjectKeys.read(what, body, json -> {
            List<Subscription> subscriptions = new ArrayList<>();
            Json.object(what, json, (name, value) -> {
                if (name.equals("subscriptionSet")) {
                    Json.list(what, value, element -> subscriptions.add(Subscription.read(element)));
                } else {
                    value.skipChildren();
                }
            });
            return subscriptions;
        });
    }

    @Override
    public RequestSpec<GetConsumerRunningInfo> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", consumerGroup)
                .put("clientId", clientId)
                .put("jstackEnable", stacks)
                .build();
    }
}
