package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * POLLING_INFO (200055): counts the pops that wait.
 *
 * <p>Responses: 0 with {@link #answer}. Source: Apache RocketMQ's {@code PollingInfoRequestHeader}.
 */
public record PollingInfo(@Field("consumerGroup") String group, String topic, int queueId) implements HeaderRequest {
    public static final RequestSpec<PollingInfo> SPEC = HeaderMapper.spec(200_055, "POLLING_INFO", PollingInfo.class);

    /** Header of the response. */
    public static ExtFields answer(int waiting) {
        return ExtFields.of("pollingNum", Integer.toString(waiting));
    }
}
