package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * ADD_WRITE_PERM_OF_BROKER (327): gives all topics of a broker the write permission.
 *
 * <p>Responses: 0 with an {@link Answer}. Source: Apache RocketMQ's {@code AddWritePermOfBrokerRequestHeader}.
 *
 * @param brokerName not blank
 */
public record AddWritePermission(String brokerName) implements Request {
    public static final RequestSpec<AddWritePermission> SPEC =
            new RequestSpec<>(327, "ADD_WRITE_PERM_OF_BROKER", AddWritePermission::decode);

    private static AddWritePermission decode(Command command) {
        FieldReader fields = new FieldReader("ADD_WRITE_PERM_OF_BROKER", command.ext());
        return new AddWritePermission(fields.text("brokerName"));
    }

    @Override
    public RequestSpec<AddWritePermission> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("brokerName", brokerName).build();
    }

    /**
     * Fields of the response.
     *
     * @param addTopicCount number of topics of the broker
     */
    public record Answer(int addTopicCount) {
        /** Decodes the response header. Throws if the count is missing or is not a non-negative number. */
        public static Answer from(ExtFields ext) {
            return new Answer((int) new FieldReader("ADD_WRITE_PERM_OF_BROKER response", ext)
                    .number("addTopicCount", 0, Integer.MAX_VALUE));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("addTopicCount", Integer.toString(addTopicCount));
        }
    }
}
