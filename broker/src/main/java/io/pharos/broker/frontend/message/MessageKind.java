package io.pharos.broker.frontend.message;

import java.util.List;

/** The values of the topic attribute {@code message.type}. */
public enum MessageKind {
    NORMAL,
    FIFO,
    DELAY,
    TRANSACTION,
    PRIORITY,
    LITE;

    private static final List<MessageKind> UNTYPED = List.of(NORMAL, FIFO, DELAY, TRANSACTION);

    /** By a topic's attribute. A topic without one accepts all kinds that need no such topic. */
    public static List<MessageKind> acceptedBy(String attribute) {
        return switch (attribute) {
            case "NORMAL", "FIFO", "DELAY", "TRANSACTION", "PRIORITY", "LITE" -> List.of(valueOf(attribute));
            default -> UNTYPED;
        };
    }
}
