package io.pharos.spring.internal.listener;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.MessageConversionException;
import io.pharos.spring.PharosHeaders;
import io.pharos.spring.internal.HeaderMapping;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.util.Assert;

/** Reads a {@code @Header} parameter, by the rules of Spring's own messaging. */
record HeaderReader(
        String name,
        Function<ReceivedMessage, Optional<?>> source,
        ConversionService conversion,
        TypeDescriptor type,
        @Nullable Object fallback,
        boolean required)
        implements ListenerParameters.Reader {

    /** Throws {@link IllegalArgumentException} for a parameter that no message could fill. */
    static HeaderReader of(Header header, MethodParameter parameter, ResolvableType type, HeaderConversion context) {
        String named = header.name().isEmpty() ? header.value() : header.name();
        Object resolved = named.isEmpty()
                ? parameter.getParameterName()
                : context.evaluator().apply(named);
        if (resolved == null) {
            throw new IllegalArgumentException("a @Header has no name; name it, or compile with -parameters");
        }
        String name = resolved.toString();
        boolean hasDefault = !header.defaultValue().equals(ValueConstants.DEFAULT_NONE);
        boolean required = header.required() && !hasDefault && !isOptional(parameter, type);
        Object fallback = hasDefault ? context.evaluator().apply(header.defaultValue()) : null;
        if (fallback == null && !required && type.toClass() == boolean.class) {
            fallback = false;
        }
        Assert.isTrue(
                required || fallback != null || !type.toClass().isPrimitive(),
                "the optional header [" + name + "] has a primitive type; use its wrapper, or set defaultValue");
        ConversionService conversion = context.service().get();
        // The annotations may name a format, as @DateTimeFormat does.
        TypeDescriptor target = new TypeDescriptor(type, null, parameter.getParameterAnnotations());
        Assert.isTrue(
                name.equals(PharosHeaders.RECEIVED_QUEUE)
                        || conversion.canConvert(TypeDescriptor.valueOf(String.class), target),
                "the header [" + name + "] cannot be converted to " + type
                        + "; declare a String, or define a Converter bean");
        if (fallback != null) {
            Object unusedCheck = conversion.convert(fallback, TypeDescriptor.forObject(fallback), target);
        }
        return new HeaderReader(name, HeaderMapping.reader(name), conversion, target, fallback, required);
    }

    /** Spring 6 does not see JSpecify's annotation, which is on the type. */
    private static boolean isOptional(MethodParameter parameter, ResolvableType type) {
        return type.toClass() == Optional.class
                || parameter.isOptional()
                || Stream.of(parameter.getParameter().getAnnotatedType().getAnnotations())
                        .anyMatch(annotation ->
                                annotation.annotationType().getSimpleName().equals("Nullable"));
    }

    @Override
    public @Nullable Object read(ReceivedMessage message) {
        Optional<?> found = source.apply(message).filter(value -> fallback == null || !"".equals(value));
        Object value = found.isPresent() ? found.get() : fallback;
        if (value == null && required) {
            throw new MessageConversionException(
                    "the message has no header [" + name + "]; fix the sender, or set required = false", null);
        }
        try {
            return conversion.convert(value, TypeDescriptor.forObject(value), type);
        } catch (ConversionException failure) {
            throw new MessageConversionException(
                    "cannot read the header [" + name + "] as " + type.getResolvableType()
                            + "; fix the sender or the listener's parameter",
                    failure);
        }
    }
}
