package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * LIST_GROUP_LAGS (31257): what all groups are owed, by topic, with their members and state. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Group}s; 3 from Apache RocketMQ.
 */
public record ListGroupLags() implements HeaderRequest {
    public static final RequestSpec<ListGroupLags> SPEC =
            HeaderMapper.spec(31_257, "LIST_GROUP_LAGS", ListGroupLags.class);

    /**
     * A group that is configured or has offsets.
     *
     * @param online null unless it has members that send heartbeats
     * @param hasFindings whether GET_CONSUMER_CONNECTION_LIST or {@link GetStalls} would report a problem
     * @param liteParent null unless it is a lite group
     * @param ageMillis that of the oldest message that it is owed; -1 if there is none
     */
    public record Group(
            String name,
            @Nullable Online online,
            @Field(omitEmpty = true) boolean hasFindings,
            @Field(omitEmpty = true) boolean paused,
            @Nullable String liteParent,
            long ageMillis,
            List<Topic> topics) {}

    /** {@code clientIds} has one entry for each connection, and {@code topics} are those that they subscribe to. */
    public record Online(
            List<String> clientIds,
            List<String> topics,
            @Nullable String messageModel) {}

    /** The sum over a topic's queues. {@code left} stands for {@link GetGroupLag.State#LEFT}. */
    public record Topic(
            String name, @Field(omitEmpty = true) boolean left, long unconsumed) {}

    public static byte[] encode(List<Group> groups) {
        return JsonMapper.STRICT.encode(groups);
    }

    public static List<Group> decodeGroups(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("group lags", body, Group.class);
    }
}
