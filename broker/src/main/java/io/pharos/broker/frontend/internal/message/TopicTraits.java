package io.pharos.broker.frontend.internal.message;

import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;

/**
 * What a front end must know of a topic before it sends to it.
 *
 * @param messageType the attribute {@code message.type}; empty if it has none
 * @param lacksWindow whether it is known to have no deduplication window
 */
public record TopicTraits(String name, String messageType, boolean lacksWindow) {
    private static final String WINDOW_FIELD = "pharosDeduplicates";

    /** Those of a topic that this broker has. */
    public static TopicTraits of(TopicConfig topic) {
        return new TopicTraits(
                topic.name(), topic.attributes().getOrDefault("message.type", ""), Deduplication.windowOf(topic) == 0);
    }

    /** By another broker's response. One of an earlier release says nothing about the window. */
    public static TopicTraits from(String name, String messageType, ExtFields response) {
        return new TopicTraits(name, messageType, "false".equals(response.get(WINDOW_FIELD)));
    }

    /** Completes a response for {@link #from}. */
    public ExtFields addWindowTo(ExtFields response) {
        ExtFields.Builder all = ExtFields.builder();
        response.forEach(all::put);
        return all.put(WINDOW_FIELD, !lacksWindow).build();
    }

    /** Throws {@link InvalidInput} unless clients may send such a message to the topic. */
    public void checkAccepts(MessageKind kind) {
        if (name.startsWith(Names.RETRY) || name.startsWith("rmq_sys_")) {
            throw new InvalidInput(InvalidInput.Part.TOPIC, "topic[" + name + "] is a system topic");
        }
        List<MessageKind> accepted = MessageKind.acceptedBy(messageType);
        if (!accepted.contains(kind)) {
            throw new InvalidInput(
                    InvalidInput.Part.KIND,
                    "topic[" + name + "] accepts " + accepted + " messages, not " + kind
                            + "; use another topic, or change its attribute message.type");
        }
    }
}
