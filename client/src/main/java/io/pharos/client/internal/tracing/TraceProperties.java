package io.pharos.client.internal.tracing;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Carries the context of a trace in message properties. */
final class TraceProperties {
    private TraceProperties() {}

    /** The gRPC API has a field of its own for the {@code traceparent}. */
    static @Nullable String read(ReceivedMessage message, String key) {
        return message.property(key)
                .or(() -> key.equals("traceparent") ? message.property("TRACE_CONTEXT") : Optional.empty())
                .orElse(null);
    }

    static Message addTo(Message message, Map<String, String> fields) {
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
