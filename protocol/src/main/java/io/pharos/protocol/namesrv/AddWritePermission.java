package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderFields;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * ADD_WRITE_PERM_OF_BROKER (327): gives all topics of a broker the write permission.
 *
 * <p>Responses: 0 with an {@link Answer}. Source: Apache RocketMQ's {@code AddWritePermOfBrokerRequestHeader}.
 *
 * @param brokerName not blank
 */
public record AddWritePermission(String brokerName) implements HeaderRequest {
    public static final RequestSpec<AddWritePermission> SPEC =
            HeaderMapper.spec(327, "ADD_WRITE_PERM_OF_BROKER", AddWritePermission.class);

    /**
     * Fields of the response.
     *
     * @param addTopicCount number of topics of the broker
     */
    public record Answer(@Field(min = 0) int addTopicCount) implements HeaderFields {
        /** Decodes the response header. Throws if the count is missing or is not a non-negative number. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("ADD_WRITE_PERM_OF_BROKER response", ext, Answer.class);
        }
    }
}
