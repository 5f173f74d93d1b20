package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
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
public record QueryTopicConsumeByWho(String topic) implements Request {
    public static final RequestSpec<QueryTopicConsumeByWho> SPEC =
            new RequestSpec<>(300, "QUERY_TOPIC_CONSUME_BY_WHO", QueryTopicConsumeByWho::decode);

    private static QueryTopicConsumeByWho decode(Command command) {
        FieldReader fields = new FieldReader("QUERY_TOPIC_CONSUME_BY_WHO", command.ext());
        return new QueryTopicConsumeByWho(fields.text("topic"));
    }

    @Override
    public RequestSpec<QueryTopicConsumeByWho> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("topic", topic);
    }

    /**
     * Body of the response. Source: Apache RocketMQ's {@code GroupList}.
     *
     * @param groups their names
     */
    public record Answer(SortedSet<String> groups) {
        private static final String WHAT = "group list";

        public Answer {
            groups = Collections.unmodifiableSortedSet(new TreeSet<>(groups));
        }

        public byte[] encode() {
            return Texts.write("groupList", groups);
        }

        public static Answer decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                SortedSet<String> groups = new TreeSet<>();
                Json.object(WHAT, json, (name, value) -> Texts.read(WHAT, name.equals("groupList"), value, groups));
                return new Answer(groups);
            });
        }
    }
}
