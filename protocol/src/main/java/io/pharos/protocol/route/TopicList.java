package io.pharos.protocol.route;

import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to the topic lists (206, 224, 304, 311, 312, 313). Deeply immutable.
 *
 * @param topics names
 * @param brokerAddr a broker that can list more system topics (304); null for none
 */
public record TopicList(
        @Field("topicList") List<String> topics, @Nullable String brokerAddr) {

    public TopicList {
        topics = List.copyOf(topics);
    }

    public byte[] encode() {
        return JsonMapper.SORTED.encode(this);
    }

    public static TopicList decode(ByteBuffer body) {
        return JsonMapper.SORTED.decode("topic list", body, TopicList.class);
    }
}
