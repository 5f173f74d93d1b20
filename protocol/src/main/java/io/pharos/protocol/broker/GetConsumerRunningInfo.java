package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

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
public record GetConsumerRunningInfo(
        String consumerGroup,
        String clientId,
        @Field("jstackEnable") boolean stacks) implements HeaderRequest {
    public static final RequestSpec<GetConsumerRunningInfo> SPEC =
            HeaderMapper.spec(307, "GET_CONSUMER_RUNNING_INFO", GetConsumerRunningInfo.class);

    private record Body(List<Subscription> subscriptionSet) {}

    private record Settings(Map<String, String> properties) {}

    /** Reads from a response body whether the consumer has an orderly listener. */
    public static boolean decodeOrderly(ByteBuffer body) {
        Settings settings = ApacheJson.decodeWithQueueKeys("consumer running info", body, Settings.class);
        return "true".equals(settings.properties.get("PROP_CONSUMEORDERLY"));
    }

    /** Reads the consumer's subscriptions from a response body. */
    public static List<Subscription> decodeSubscriptions(ByteBuffer body) {
        return ApacheJson.decodeWithQueueKeys("consumer running info", body, Body.class).subscriptionSet;
    }
}
