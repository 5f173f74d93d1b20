package io.pharos.protocol.internal.order;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * PUBLISH_SLOTS (31008): gives a name server the slots of a topic, to which it limits the writable queues of its route. An extension.
 *
 * <p>Responses: 0. A master repeats it, because a name server forgets slots that nobody has published for five minutes.
 *
 * @param slots see {@link Slots#producerText}
 */
public record PublishSlots(String topic, String brokerName, String slots) implements HeaderRequest {
    public static final RequestSpec<PublishSlots> SPEC = HeaderMapper.spec(31_008, "PUBLISH_SLOTS", PublishSlots.class);
}
