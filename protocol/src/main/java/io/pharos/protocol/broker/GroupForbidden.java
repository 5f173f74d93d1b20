package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * UPDATE_AND_GET_GROUP_FORBIDDEN (353): returns, and optionally sets, whether a group may read a topic.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's {@code UpdateGroupForbiddenRequestHeader}.
 *
 * @param group not blank
 * @param topic not blank
 * @param readable the new value; null to leave it unchanged
 */
public record GroupForbidden(
        String group, String topic, @Nullable Boolean readable) implements Request {
    public static final RequestSpec<GroupForbidden> SPEC =
            new RequestSpec<>(353, "UPDATE_AND_GET_GROUP_FORBIDDEN", GroupForbidden::decode);

    private static GroupForbidden decode(Command command) {
        FieldReader fields = new FieldReader("UPDATE_AND_GET_GROUP_FORBIDDEN", command.ext());
        return new GroupForbidden(fields.text("group"), fields.text("topic"), fields.optionalFlag("readable"));
    }

    @Override
    public RequestSpec<GroupForbidden> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("group", group)
                .put("topic", topic)
                .put("readable", readable)
                .build();
    }

    /** Body of the response. Source: Apache RocketMQ's {@code GroupForbidden}. */
    public record Answer(String group, String topic, boolean readable) {

        public byte[] encode() {
            return Json.write(json -> {
                json.writeStartObject();
                json.writeStringField("group", group);
                json.writeBooleanField("readable", readable);
                json.writeStringField("topic", topic);
                json.writeEndObject();
            });
        }
    }
}
