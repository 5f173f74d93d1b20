package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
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
        String group, @Nullable String topic) implements HeaderRequest {
    public static final RequestSpec<QuerySubscriptionByConsumer> SPEC =
            HeaderMapper.spec(345, "QUERY_SUBSCRIPTION_BY_CONSUMER", QuerySubscriptionByConsumer.class);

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
            @Field("subscriptionData") @Nullable Subscription subscription) {

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }
    }
}
