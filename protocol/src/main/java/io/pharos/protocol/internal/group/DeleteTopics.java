package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * DELETE_TOPIC_IN_BROKER_LIST (5002): deletes several topics, each as request 215 does.
 *
 * <p>Responses: 0, also for topics that do not exist; 29 for an empty list, a blank name or a system topic, and then nothing is
 * deleted. Source: {@code DeleteTopicListRequestBody} of Apache RocketMQ 5.5.1.
 */
public record DeleteTopics(List<String> topics) implements Request {
    public static final RequestSpec<DeleteTopics> SPEC =
            new RequestSpec<>(5_002, "DELETE_TOPIC_IN_BROKER_LIST", DeleteTopics::decode);

    private static final String TOPICS = "topicList";

    public DeleteTopics {
        topics = List.copyOf(topics);
    }

    private static DeleteTopics decode(Command command) {
        String what = SPEC.name();
        return Json.read(what, command.body(), json -> {
            List<String> topics = new ArrayList<>();
            Json.object(what, json, (name, value) -> {
                if (name.equals(TOPICS)) {
                    topics.addAll(NameList.read(what, value));
                } else {
                    value.skipChildren();
                }
            });
            return new DeleteTopics(NameList.requireAny(what, topics));
        });
    }

    @Override
    public RequestSpec<DeleteTopics> spec() {
        return SPEC;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Json.write(json -> {
            json.writeStartObject();
            NameList.write(json, TOPICS, topics);
            json.writeEndObject();
        }));
    }
}
