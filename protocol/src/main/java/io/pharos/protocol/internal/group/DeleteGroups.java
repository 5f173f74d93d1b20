package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * DELETE_SUBSCRIPTION_GROUP_LIST (5003): deletes several consumer groups, each as request 207 does.
 *
 * <p>Responses: 0, also for groups that do not exist; 29 for an empty list, a blank name or a system group, and then nothing is
 * deleted. Source: {@code DeleteSubscriptionGroupListRequestBody} of Apache RocketMQ 5.5.1.
 *
 * @param cleanOffset whether their offsets are deleted too
 */
public record DeleteGroups(List<String> groups, boolean cleanOffset) implements Request {
    public static final RequestSpec<DeleteGroups> SPEC =
            new RequestSpec<>(5_003, "DELETE_SUBSCRIPTION_GROUP_LIST", DeleteGroups::decode);

    private static final String GROUPS = "groupNameList";
    private static final String CLEAN_OFFSET = "cleanOffset";

    public DeleteGroups {
        groups = List.copyOf(groups);
    }

    private static DeleteGroups decode(Command command) {
        String what = SPEC.name();
        return Json.read(what, command.body(), json -> {
            List<String> groups = new ArrayList<>();
            boolean[] cleanOffset = {false};
            Json.object(what, json, (name, value) -> {
                switch (name) {
                    case GROUPS -> groups.addAll(NameList.read(what, value));
                    case CLEAN_OFFSET -> cleanOffset[0] = Json.flag(value);
                    default -> value.skipChildren();
                }
            });
            return new DeleteGroups(NameList.requireAny(what, groups), cleanOffset[0]);
        });
    }

    @Override
    public RequestSpec<DeleteGroups> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            json.writeBooleanField(CLEAN_OFFSET, cleanOffset);
            NameList.write(json, GROUPS, groups);
            json.writeEndObject();
        }));
    }
}
