package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * QUERY_TOPIC_CONSUME_BY_WHO (300): the groups that consume a topic: those that are online, and those that have
 * offsets.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's
 * {@code QueryTopicConsumeByWhoRequestHeader}.
 *
 * @param topic not blank
 */
public record QueryTopicConsumeByWho(String topic) implements HeaderRequest {
    public static final RequestSpec<QueryTopicConsumeByWho> SPEC =
            HeaderMapper.spec(300, "QUERY_TOPIC_CONSUME_BY_WHO", QueryTopicConsumeByWho.class);

    /**
     * Body of the response. Source: Apache RocketMQ's {@code GroupList}.
     *
     * @param groups their names
     */
    public record Answer(@Field("groupList") SortedSet<String> groups) {

        public Answer {
            groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return ApacheJson.MAPPER.decode("group list", body, Answer.class);
        }
    }
}
