package io.pharos.broker.frontend.message;

import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;

/**
 * What a front end must know of a topic before it sends to it.
 *
 * @param messageType the attribute {@code message.type}; empty if it has none
 * @param lacksWindow whether it is known to have no deduplication window
 * @param ttlMillis its time to live; 0 if it has none
 */
public record TopicTraits(String name, String messageType, boolean lacksWindow, long ttlMillis) {
    private static final String WINDOW_FIELD = "pharosDeduplicates";
    private static final String TTL_FIELD = "pharosTtlMillis";

    /** Those of a topic that this broker has. */
    public static TopicTraits of(TopicConfig topic) {
        return new TopicTraits(
                topic.name(),
                topic.attributes().getOrDefault("message.type", ""),
                Deduplication.windowOf(topic) == 0,
                TimeToLive.millisOf(topic));
    }

    /** By another broker's response. One of Apache RocketMQ says nothing about the window. */
    public static TopicTraits from(String name, String messageType, ExtFields response) {
        return new TopicTraits(
                name,
                messageType,
                "false".equals(response.get(WINDOW_FIELD)),
                Math.max(0, TimeToLive.number(response.get(TTL_FIELD))));
    }

    /** Completes a response for {@link #from}. */
    public ExtFields addWindowTo(ExtFields response) {
        ExtFields.Builder all = ExtFields.builder();
        response.forEach(all::put);
        return all.put(WINDOW_FIELD, !lacksWindow)
                .put(TTL_FIELD, ttlMillis == 0 ? null : ttlMillis)
                .build();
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
