package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * DELETE_SUBSCRIPTIONGROUP (207): deletes a subscription group.
 *
 * <p>Responses: 0, also for a group that does not exist. Source: Apache RocketMQ's
 * {@code DeleteSubscriptionGroupRequestHeader}.
 *
 * @param groupName not blank
 * @param cleanOffset whether its offsets are deleted too; tools default to false. Release 4.9.7 calls the
 *     field {@code removeOffset}, so a request has both names.
 */
public record DeleteGroup(String groupName, boolean cleanOffset) implements Request {
    public static final RequestSpec<DeleteGroup> SPEC =
            new RequestSpec<>(207, "DELETE_SUBSCRIPTIONGROUP", DeleteGroup::decode);

    private static DeleteGroup decode(Command command) {
        FieldReader fields = new FieldReader("DELETE_SUBSCRIPTIONGROUP", command.ext());
        return new DeleteGroup(fields.text("groupName"), fields.flag("cleanOffset") || fields.flag("removeOffset"));
    }

    @Override
    public RequestSpec<DeleteGroup> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("groupName", groupName)
                .put("cleanOffset", cleanOffset)
                .put("removeOffset", cleanOffset)
                .build();
    }
}
