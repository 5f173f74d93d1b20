package io.pharos.client.internal.tracing;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Carries the context of a trace in message properties. */
public final class TraceProperties {
    static final String PARENT = "traceparent";

    /** The version and the trace id in a W3C {@code traceparent}. */
    private static final int TRACE_ID_END = 35;

    private TraceProperties() {}

    /** The gRPC API has a field of its own for the {@code traceparent}. */
    public static @Nullable String read(ReceivedMessage message, String key) {
        return message.property(key)
                .or(() -> key.equals(PARENT) ? message.property("TRACE_CONTEXT") : Optional.empty())
                .orElse(null);
    }

    static boolean isSameTrace(@Nullable String parent, @Nullable String other) {
        return parent != null && other != null && parent.regionMatches(0, other, 0, TRACE_ID_END);
    }

    /** A message that is forwarded outside the listener call of its source stays in the trace that it has copied. */
    static Message addTo(Message message, Map<String, String> fields) {
        String copied = message.properties().get(PARENT);
        if (CallScope.hasOtherSource(message)
                && (copied != null || CallScope.isActive())
                && !isSameTrace(copied, fields.get(PARENT))) {
            return message;
        }
        Message carrier = message;
        for (Map.Entry<String, String> field : fields.entrySet()) {
            try {
                carrier = carrier.withProperty(field.getKey(), field.getValue());
            } catch (InvalidArgumentException unstorable) {
                // Tracing must not fail a send, so the field is left out.
            }
        }
        return carrier;
    }
}
