package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * CONSUME_MESSAGE_DIRECTLY (309): an administrator makes a consumer consume one message immediately, through the broker
 * that stores it.
 *
 * <p>Responses: the client's response unchanged, with a {@code ConsumeMessageDirectlyResult} as the body; 1 if the
 * client is not connected; 207 if it does not respond. Source: Apache RocketMQ's
 * {@code ConsumeMessageDirectlyResultRequestHeader} and {@code AdminBrokerProcessor}.
 *
 * @param consumerGroup not blank
 * @param clientId null if absent
 * @param msgId see {@link io.pharos.protocol.message.MessageId}; null if absent
 * @param brokerName added by the broker
 * @param topic null if absent
 * @param topicSysFlag added by the broker
 * @param groupSysFlag added by the broker
 * @param body the stored record, added by the broker; else empty
 */
public record ConsumeMessageDirectly(
        String consumerGroup,
        @Nullable String clientId,
        @Nullable String msgId,
        @Nullable String brokerName,
        @Nullable String topic,
        @Nullable Integer topicSysFlag,
        @Nullable Integer groupSysFlag,
        ByteBuffer body)
        implements HeaderRequest {
    public static final RequestSpec<ConsumeMessageDirectly> SPEC =
            HeaderMapper.spec(309, "CONSUME_MESSAGE_DIRECTLY", ConsumeMessageDirectly.class);
}
