package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST (225): creates subscription groups or changes their settings, atomically.
 *
 * <p>Responses: as {@link CreateGroup}. Source: Apache RocketMQ's {@code SubscriptionGroupList}.
 *
 * @param groups their attributes are changes; at most 100,000
 */
public record CreateGroups(List<GroupConfig> groups) implements Request {
    public static final RequestSpec<CreateGroups> SPEC =
            new RequestSpec<>(225, "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST", CreateGroups::decode);

    private static final ConfigList LIST = new ConfigList("groupConfigList", "groups");

    public CreateGroups {
        groups = List.copyOf(groups);
    }

    private static CreateGroups decode(Command command) {
        return new CreateGroups(LIST.read(SPEC.name(), command.body(), GroupConfig::read));
    }

    @Override
    public RequestSpec<CreateGroups> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return LIST.write(groups, (json, group) -> group.write(json));
    }
}
