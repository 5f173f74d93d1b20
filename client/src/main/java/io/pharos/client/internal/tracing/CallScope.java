package io.pharos.client.internal.tracing;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides from which message of a listener call a send inherits its marks and its trace. That is the source that the sent
 * message names. Without one, it inherits only what all messages of the call share. Thread-safe.
 */
public final class CallScope {
    /** For a client without an observer. */
    public static final CallScope NONE = new CallScope(Map.of());

    /** Shared by all clients, so that a mark also reaches another cluster. */
    private static final ThreadLocal<@Nullable CallScope> CURRENT = new ThreadLocal<>();

    private final Map<String, String> marks;
    private final List<Observer.Processing> all = new ArrayList<>();

    /** By message id, and by {@code traceparent} for an application that copies the properties itself. */
    private final Map<String, Observer.Processing> sources = new HashMap<>();

    private boolean hasOneTrace = true;

    private CallScope(Map<String, String> marks) {
        this.marks = marks;
    }

    /** Reports the start of a call, whose messages must have equal marks. */
    public static CallScope start(Observer observer, String group, List<ReceivedMessage> messages) {
        if (observer.equals(Observer.NONE)) {
            return NONE;
        }
        CallScope call = new CallScope(observer.marksOf(messages.get(0)));
        String firstParent = TraceProperties.read(messages.get(0), TraceProperties.PARENT);
        for (ReceivedMessage message : messages) {
            Observer.Processing processing = observer.processing(group, message);
            String parent = TraceProperties.read(message, TraceProperties.PARENT);
            call.hasOneTrace &= call.all.isEmpty() || TraceProperties.isSameTrace(firstParent, parent);
            call.all.add(processing);
            call.sources.put(message.messageId(), processing);
            if (parent != null && messages.size() > 1) {
                call.sources.put(parent, processing);
            }
        }
        return call;
    }

    /** Makes it the call for which this thread works. */
    public Observer.Scope enter() {
        if (all.isEmpty()) {
            return Observer.Scope.NONE;
        }
        CallScope before = CURRENT.get();
        CURRENT.set(this);
        Observer.Scope trace = hasOneTrace ? all.getLast().enter() : Observer.Scope.NONE;
        return () -> {
            trace.close();
            CURRENT.set(before);
        };
    }

    public void end(@Nullable Throwable failure) {
        all.forEach(processing -> processing.ended(failure));
    }

    /** Reports a send in the trace of its source. */
    public static Observer.@Nullable Send sending(Observer observer, String group, Message message, boolean half) {
        CallScope call = observer.equals(Observer.NONE) ? null : CURRENT.get();
        Observer.Processing source = call == null || call.all.size() == 1
                ? null
                : call.sources.get(
                        message.sourceId().orElse(message.properties().get(TraceProperties.PARENT)));
        Observer.Scope trace = source == null ? Observer.Scope.NONE : source.enter();
        try (trace) {
            return observer.sending(group, message, half);
        }
    }

    static boolean isActive() {
        return CURRENT.get() != null;
    }

    /** Whether the message names a source that is not in this thread's call, as one that a listener has collected earlier. */
    static boolean hasOtherSource(Message message) {
        CallScope call = CURRENT.get();
        return message.sourceId()
                .filter(id -> call == null || !call.sources.containsKey(id))
                .isPresent();
    }

    static Map<String, String> marksFor(Message message) {
        CallScope call = CURRENT.get();
        return call == null || hasOtherSource(message) ? Map.of() : call.marks;
    }
}
