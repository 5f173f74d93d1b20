package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import java.nio.ByteBuffer;

/**
 * HEART_BEAT (34): a client reports its id and its groups.
 *
 * <p>Responses: 0 with {@link Answer}. Source: Apache RocketMQ's {@code HeartbeatRequestHeader} and
 * {@code ClientManageProcessor}.
 *
 * @param body an encoded {@link HeartBeatBody}
 */
public record HeartBeat(ByteBuffer body) implements Request {
    public static final RequestSpec<HeartBeat> SPEC =
            new RequestSpec<>(34, "HEART_BEAT", command -> new HeartBeat(command.body()));

    /** Creates a heartbeat to send. */
    public static HeartBeat of(HeartBeatBody body) {
        return new HeartBeat(ByteBuffer.wrap(body.encode()));
    }

    @Override
    public RequestSpec<HeartBeat> spec() {
        return SPEC;
    }

    /**
     * Fields of the response.
     *
     * @param supportsSecondVersion whether heartbeats may omit subscriptions
     * @param subscriptionsChanged whether the next heartbeat must include them
     */
    public record Answer(
            @Field("IS_SUPPORT_HEART_BEAT_V2") boolean supportsSecondVersion,
            @Field("IS_SUB_CHANGE") boolean subscriptionsChanged)
            implements HeaderFields {}
}
