package io.pharos.client.internal.tracing;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageProperties;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Copies properties from the message that a thread handles to the messages that it sends. Thread-safe. */
public record InheritedProperties(List<String> names) implements Observer {
    /** Shared by all clients, so that a mark also reaches another cluster. */
    private static final ThreadLocal<@Nullable Map<String, String>> CURRENT = new ThreadLocal<>();

    private record Marked(Message message) implements Send {
        @Override
        public void succeeded(SendReceipt receipt, SendMessage.Answer response, String brokerAddress) {}

        @Override
        public void failed(Throwable failure) {}
    }

    @Override
    public @Nullable Send sending(String group, Message message, boolean half) {
        Map<String, String> marks = CURRENT.get();
        if (marks == null || marks.isEmpty()) {
            return null;
        }
        Message marked = message;
        for (String name : names) {
            String value = marks.get(name);
            if (value != null && !message.properties().containsKey(name)) {
                marked = marked.withProperty(name, value);
            }
        }
        return new Marked(marked);
    }

    /** The calls for a batch are nested, and its sends get the marks that all its messages share. */
    @Override
    public Processing processing(String group, ReceivedMessage message) {
        Map<String, String> own = new HashMap<>();
        for (String name : names) {
            String value = message.properties().getOrDefault(name, "");
            // Other clients can store values that this one cannot send.
            if (!value.isEmpty() && value.chars().allMatch(c -> c > MessageProperties.END)) {
                own.put(name, value);
            }
        }
        Map<String, String> outer = CURRENT.get();
        Map<String, String> shared = new HashMap<>(own);
        if (outer != null) {
            shared.entrySet().retainAll(outer.entrySet());
        }
        CURRENT.set(shared);
        return new Processing() {
            @Override
            public void ended(@Nullable Throwable failure) {
                CURRENT.set(outer);
            }

            @Override
            public void inScope(Runnable action) {
                Map<String, String> before = CURRENT.get();
                CURRENT.set(own);
                try {
                    action.run();
                } finally {
                    CURRENT.set(before);
                }
            }
        };
    }
}
