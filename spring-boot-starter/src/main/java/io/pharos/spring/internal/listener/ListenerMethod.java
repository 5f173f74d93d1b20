package io.pharos.spring.internal.listener;

import io.pharos.client.consumer.Acknowledgment;
import io.pharos.client.message.ReceivedMessage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Calls an annotated method with messages, and sends what it returns. Thread-safe. */
final class ListenerMethod {
    /** Looked up at the first call, when a lazy bean is complete and has all its proxies. */
    private final SingletonSupplier<Object> bean;

    private final Method invocable;
    private final ListenerParameters parameters;
    private final @Nullable ListenerResults results;

    ListenerMethod(
            SingletonSupplier<Object> bean,
            Method invocable,
            ListenerParameters parameters,
            @Nullable ListenerResults results) {
        this.bean = bean;
        this.invocable = invocable;
        this.parameters = parameters;
        this.results = results;
        ReflectionUtils.makeAccessible(invocable);
    }

    boolean isManual() {
        return parameters.isManual();
    }

    /** The list has one message, unless it is a batch listener. */
    void call(List<ReceivedMessage> messages, @Nullable Acknowledgment acknowledgment) throws Exception {
        TransactionalAcknowledgment manual =
                acknowledgment == null ? null : new TransactionalAcknowledgment(acknowledgment);
        try {
            Object result = invocable.invoke(bean.obtain(), parameters.resolve(messages, manual));
            if (result != null && results != null) {
                results.send(result, messages.get(0));
            }
        } catch (InvocationTargetException failure) {
            ReflectionUtils.rethrowException(failure.getTargetException());
        } finally {
            if (manual != null) {
                manual.callEnded();
            }
        }
    }
}
