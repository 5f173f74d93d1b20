package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * FORGET_TOPIC (31254): removes a group's offsets, receipts and pop retries in one topic. An extension. Idempotent.
 *
 * <p>Responses: 0; 29 while a consumer of the group reads the topic.
 *
 * @param dryRun whether nothing is changed
 */
public record ForgetTopic(@Field("consumerGroup") String group, String topic, boolean dryRun) implements HeaderRequest {
    public static final RequestSpec<ForgetTopic> SPEC = HeaderMapper.spec(31_254, "FORGET_TOPIC", ForgetTopic.class);
}
