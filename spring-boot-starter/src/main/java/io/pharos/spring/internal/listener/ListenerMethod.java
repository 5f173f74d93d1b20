package io.pharos.spring.internal.listener;

import io.pharos.client.consumer.BatchListener;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.PharosMessageConverter;
import io.pharos.spring.internal.Envelopes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Converts messages to the parameters of an annotated method, and calls it. Thread-safe. */
final class ListenerMethod implements BatchListener {
    private static final int MAX_TYPE_DEPTH = 8;

    /** Looked up at the first call, when a lazy bean is complete and has all its proxies. */
    private final SingletonSupplier<Object> bean;

    private final Method invocable;
    private final boolean batch;
    private final boolean takesMessage;
    private final Function<ReceivedMessage, Object> payload;

    /** Throws {@link IllegalArgumentException} for a method that cannot be a listener. */
    ListenerMethod(
            SingletonSupplier<Object> bean,
            Class<?> proxyClass,
            Class<?> beanClass,
            Method method,
            boolean batch,
            PharosMessageConverter converter) {
        Assert.isTrue(
                method.getReturnType() == void.class
                        && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(beanClass, Async.class),
                "returning acknowledges the message, so the work must be done by then; return void, and remove @Async");
        int count = method.getParameterCount();
        Assert.isTrue(
                count == 1 || (count == 2 && parameter(beanClass, method, 1, batch) == ReceivedMessage.class),
                "the parameters do not fit; declare the payload, and optionally a ReceivedMessage after it");
        this.bean = bean;
        this.batch = batch;
        takesMessage = count == 2;
        payload = reader(parameter(beanClass, method, 0, batch), converter);
        invocable = AopUtils.selectInvocableMethod(method, proxyClass);
        ReflectionUtils.makeAccessible(invocable);
    }

    /** The type that a parameter declares for one message. */
    private static Type parameter(Class<?> beanClass, Method method, int index, boolean batch) {
        ResolvableType declared = ResolvableType.forMethodParameter(method, index, beanClass);
        boolean isList = declared.toClass() == List.class;
        if (!batch) {
            Assert.isTrue(
                    !isList || declared.getGeneric().toClass() != ReceivedMessage.class,
                    "a list of messages needs a batch listener; set batch = true");
            return resolved(declared, MAX_TYPE_DEPTH);
        }
        Assert.isTrue(
                isList && declared.getGeneric().resolve() != null,
                "a batch listener takes lists; declare a parameter such as List<Order>");
        return resolved(declared.getGeneric(), MAX_TYPE_DEPTH);
    }

    /** Replaces the type variables of a generic base class. The depth ends a recursive bound, as that of Enum. */
    private static Type resolved(ResolvableType type, int depth) {
        if (!type.hasGenerics() || depth == 0) {
            return type.toClass();
        }
        ResolvableType[] arguments = Stream.of(type.getGenerics())
                .map(argument -> ResolvableType.forType(resolved(argument, depth - 1)))
                .toArray(ResolvableType[]::new);
        return ResolvableType.forClassWithGenerics(type.toClass(), arguments).getType();
    }

    private static Function<ReceivedMessage, Object> reader(Type type, PharosMessageConverter converter) {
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
                "a body cannot be read as " + type.getTypeName() + "; declare the payload or a ReceivedMessage");
        return message -> converter.fromMessage(message, type);
    }

    /** Without {@code batch}, the list has one message. */
    @Override
    public void onMessages(List<ReceivedMessage> messages) throws Exception {
        if (!batch) {
            invoke(payload.apply(messages.get(0)), messages.get(0));
            return;
        }
        List<Object> payloads = new ArrayList<>(messages.size());
        for (ReceivedMessage message : messages) {
            payloads.add(payload.apply(message));
        }
        invoke(payloads, messages);
    }

    private void invoke(Object first, Object second) throws Exception {
        try {
            if (takesMessage) {
                invocable.invoke(bean.obtain(), first, second);
            } else {
                invocable.invoke(bean.obtain(), first);
            }
        } catch (InvocationTargetException failure) {
            ReflectionUtils.rethrowException(failure.getTargetException());
        }
    }
}
