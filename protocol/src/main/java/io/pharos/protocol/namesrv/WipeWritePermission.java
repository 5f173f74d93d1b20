package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * WIPE_WRITE_PERM_OF_BROKER (205): removes the write permission from all topics of a broker.
 *
 * <p>Responses: 0 with an {@link Answer}. Source: Apache RocketMQ's {@code WipeWritePermOfBrokerRequestHeader}.
 *
 * @param brokerName not blank
 */
public record WipeWritePermission(String brokerName) implements HeaderRequest {
    public static final RequestSpec<WipeWritePermission> SPEC =
            HeaderMapper.spec(205, "WIPE_WRITE_PERM_OF_BROKER", WipeWritePermission.class);

    /**
     * Fields of the response.
     *
     * @param wipeTopicCount number of topics of the broker
     */
    public record Answer(@Field(min = 0) int wipeTopicCount) implements HeaderFields {
        /** Decodes the response header. Throws if the count is missing or is not a non-negative number. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("WIPE_WRITE_PERM_OF_BROKER response", ext, Answer.class);
        }
    }
}
