package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * DELETE_TOPIC_IN_BROKER_LIST (5002): deletes several topics, each as request 215 does.
 *
 * <p>Responses: 0, also for topics that do not exist; 29 for an empty list, a blank name or a system topic, and then nothing is
 * deleted. Source: {@code DeleteTopicListRequestBody} of Apache RocketMQ 5.5.1.
 */
public record DeleteTopics(@Field(TOPICS) List<String> topics) implements DeclaredRequest {
    public static final RequestSpec<DeleteTopics> SPEC =
            new RequestSpec<>(5_002, "DELETE_TOPIC_IN_BROKER_LIST", DeleteTopics::decode);

    private static final String TOPICS = "topicList";

    public DeleteTopics {
        topics = List.copyOf(topics);
    }

    private static DeleteTopics decode(Command command) {
        DeleteTopics request =
                NameList.mapper(SPEC.name(), TOPICS).decode(SPEC.name(), command.body(), DeleteTopics.class);
        NameList.requireAny(SPEC.name(), request.topics);
        return request;
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(NameList.mapper(SPEC.name(), TOPICS).encode(this));
    }
}
