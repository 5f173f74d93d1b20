package io.pharos.spring.internal;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.PharosMessageConverter;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;

/** Reads the body of a message as a declared type. */
public final class Payloads {
    private Payloads() {}

    /** Throws {@link IllegalArgumentException} for a type that no body can have. */
    public static Function<ReceivedMessage, Object> reader(Type type, PharosMessageConverter converter) {
        if (type == ReceivedMessage.class) {
            return message -> message;
        }
        if (type == String.class) {
            return ReceivedMessage::text;
        }
        if (type == byte[].class) {
            return ReceivedMessage::body;
        }
        if (type == ByteBuffer.class) {
            return message -> ByteBuffer.wrap(message.body());
        }
        Assert.isTrue(
                !Envelopes.isEnvelope(ResolvableType.forType(type).toClass()),
                "a body cannot be read as " + type.getTypeName()
                        + "; declare the payload, Spring's Message or a ReceivedMessage");
        return message -> converter.fromMessage(message, type);
    }
}
