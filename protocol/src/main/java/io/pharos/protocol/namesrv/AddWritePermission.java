package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;

/**
 * ADD_WRITE_PERM_OF_BROKER (327): gives all topics of a broker the write permission.
 *
 * <p>Responses: 0 with an {@link Answer}. Source: Apache RocketMQ's {@code AddWritePermOfBrokerRequestHeader}.
 *
 * @param brokerName not blank
 */
public record AddWritePermission(String brokerName) implements Request {
    public static final RequestSpec<AddWritePermission> SPEC =
            HeaderMapper.spec(327, "ADD_WRITE_PERM_OF_BROKER", AddWritePermission.class);

    @Override
    public RequestSpec<AddWritePermission> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return HeaderMapper.encode(this);
    }

    /**
     * Fields of the response.
     *
     * @param addTopicCount number of topics of the broker
     */
    public record Answer(@Field(min = 0) int addTopicCount) {
        /** Decodes the response header. Throws if the count is missing or is not a non-negative number. */
        public static Answer from(ExtFields ext) {
            return HeaderMapper.decode("ADD_WRITE_PERM_OF_BROKER response", ext, Answer.class);
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return HeaderMapper.encode(this);
        }
    }
}
