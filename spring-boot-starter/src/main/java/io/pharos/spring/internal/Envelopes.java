package io.pharos.spring.internal;

import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes the message types of Pharos, Spring and Apache RocketMQ. A converter would mistake their fields for the payload. */
public final class Envelopes {
    private static final Set<String> NAMES = Set.of(
            Message.class.getName(),
            ReceivedMessage.class.getName(),
            PoppedMessage.class.getName(),
            "org.springframework.messaging.Message",
            "org.apache.rocketmq.common.message.Message",
            "org.apache.rocketmq.client.apis.message.Message",
            "org.apache.rocketmq.client.apis.message.MessageView");

    /** Every send asks, so the type's ancestors are searched only once. */
    private static final ClassValue<Boolean> IS_ENVELOPE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Class<?> parent = type.getSuperclass();
            return NAMES.contains(type.getName())
                    || (parent != null && isEnvelope(parent))
                    || Stream.of(type.getInterfaces()).anyMatch(Envelopes::isEnvelope);
        }
    };

    private Envelopes() {}

    public static boolean isEnvelope(Class<?> type) {
        return IS_ENVELOPE.get(type);
    }
}
