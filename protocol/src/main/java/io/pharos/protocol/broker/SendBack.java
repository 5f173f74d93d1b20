package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * CONSUMER_SEND_MSG_BACK (36): a consumer returns a message that it failed to process, for a later retry or as a dead
 * letter.
 *
 * <p>Responses: 0; 1 no such message; 16 no permission; 26 unknown group. Source: Apache RocketMQ's
 * {@code ConsumerSendMsgBackRequestHeader} and {@code AbstractSendMessageProcessor}.
 *
 * @param physicalOffset where the message is in the commit log
 * @param group not blank
 * @param delayLevel negative for an immediate dead letter; 0 for a delay that grows with each attempt
 * @param originMsgId of the client, for traces; null if absent
 * @param originTopic of the client, for traces; null if absent
 * @param unitMode Apache RocketMQ's unit mode flag
 * @param maxReconsumeTimes attempts before the message becomes a dead letter; null for the group's setting
 */
public record SendBack(
        @Field(value = "offset", min = 0) long physicalOffset,
        String group,
        int delayLevel,
        @Nullable String originMsgId,
        @Nullable String originTopic,
        boolean unitMode,
        @Nullable Integer maxReconsumeTimes)
        implements HeaderRequest {
    public static final RequestSpec<SendBack> SPEC = HeaderMapper.spec(36, "CONSUMER_SEND_MSG_BACK", SendBack.class);
}
