package io.pharos.spring.internal.listener;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.MessageConversionException;
import io.pharos.spring.PharosHeaders;
import io.pharos.spring.internal.HeaderMapping;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.util.Assert;

/** Reads a {@code @Header} parameter. */
record HeaderReader(
        String name,
        Function<ReceivedMessage, Optional<?>> source,
        TypeDescriptor type,
        @Nullable String fallback,
        boolean required)
        implements ListenerParameters.Reader {
    private static final ConversionService CONVERSION = ApplicationConversionService.getSharedInstance();

    /** Throws {@link IllegalArgumentException} for a parameter that no message could fill. */
    static HeaderReader of(Header header, MethodParameter parameter, ResolvableType type) {
        String named = header.name().isEmpty() ? header.value() : header.name();
        String name = named.isEmpty() ? parameter.getParameterName() : named;
        if (name == null) {
            throw new IllegalArgumentException("a @Header has no name; name it, or compile with -parameters");
        }
        String fallback = header.defaultValue().equals(ValueConstants.DEFAULT_NONE) ? null : header.defaultValue();
        Assert.isTrue(
                header.required() || fallback != null || !type.toClass().isPrimitive(),
                "the optional header [" + name + "] has a primitive type; use its wrapper, or set defaultValue");
        TypeDescriptor target = new TypeDescriptor(type, null, null);
        Assert.isTrue(
                name.equals(PharosHeaders.RECEIVED_QUEUE)
                        || CONVERSION.canConvert(TypeDescriptor.valueOf(String.class), target),
                "the header [" + name + "] cannot be converted to " + type + "; declare a String");
        if (fallback != null) {
            Object unusedCheck = CONVERSION.convert(fallback, TypeDescriptor.valueOf(String.class), target);
        }
        return new HeaderReader(
                name,
                HeaderMapping.reader(name),
                target,
                fallback,
                header.required() && type.toClass() != Optional.class);
    }

    @Override
    public @Nullable Object read(ReceivedMessage message) {
        Optional<?> found = source.apply(message);
        Object value = found.isPresent() ? found.get() : fallback;
        if (value == null && required) {
            throw new MessageConversionException(
                    "the message has no header [" + name + "]; fix the sender, or set required = false", null);
        }
        try {
            return CONVERSION.convert(value, TypeDescriptor.forObject(value), type);
        } catch (ConversionException failure) {
            throw new MessageConversionException(
                    "cannot read the header [" + name + "] as " + type + "; fix the sender or the listener's parameter",
                    failure);
        }
    }
}
