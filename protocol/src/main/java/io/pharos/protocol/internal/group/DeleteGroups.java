package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * DELETE_SUBSCRIPTION_GROUP_LIST (5003): deletes several consumer groups, each as request 207 does.
 *
 * <p>Responses: 0, also for groups that do not exist; 29 for an empty list, a blank name or a system group, and then nothing is
 * deleted. Source: {@code DeleteSubscriptionGroupListRequestBody} of Apache RocketMQ 5.5.1.
 *
 * @param cleanOffset whether their offsets are deleted too
 */
public record DeleteGroups(@Field(GROUPS) List<String> groups, boolean cleanOffset) implements DeclaredRequest {
    public static final RequestSpec<DeleteGroups> SPEC =
            new RequestSpec<>(5_003, "DELETE_SUBSCRIPTION_GROUP_LIST", DeleteGroups::decode);

    private static final String GROUPS = "groupNameList";

    public DeleteGroups {
        groups = List.copyOf(groups);
    }

    private static DeleteGroups decode(Command command) {
        DeleteGroups request =
                NameList.mapper(SPEC.name(), GROUPS).decode(SPEC.name(), command.body(), DeleteGroups.class);
        NameList.requireAny(SPEC.name(), request.groups);
        return request;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(NameList.mapper(SPEC.name(), GROUPS).encode(this));
    }
}
