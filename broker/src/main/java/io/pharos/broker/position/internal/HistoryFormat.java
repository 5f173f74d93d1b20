package io.pharos.broker.position.internal;

import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of the history, as lines of text. They travel in fields of the offset records and snapshots that older builds
 * ignore, so they need no feature level. For the same reason, a line that this build does not know is skipped.
 *
 * <pre>
 * break GENERATION CAUSE LOG_OFFSET MILLIS [TOPIC]
 * client KEY GENERATION MILLIS
 * </pre>
 */
public final class HistoryFormat {
    private HistoryFormat() {}

    /** The line of a break; {@code topic} is null unless it is a deletion. */
    public static String line(Break event, @Nullable String topic) {
        return "break " + event.generation() + " " + event.cause() + " " + event.logOffset() + " " + event.millis()
                + (topic == null ? "" : " " + topic);
    }

    static String line(ClientGenerations.Entry client) {
        return "client " + client.key() + " " + client.generation() + " " + client.millis();
    }

    static void read(
            String line, BiConsumer<Break, @Nullable String> breaks, Consumer<ClientGenerations.Entry> clients) {
        String[] fields = line.split(" ", 6);
        if (fields[0].equals("break") && fields.length >= 5) {
            breaks.accept(
                    new Break(fields[1], cause(fields[2]), Long.parseLong(fields[3]), Long.parseLong(fields[4])),
                    fields.length > 5 ? fields[5] : null);
        } else if (fields[0].equals("client") && fields.length >= 4) {
            clients.accept(new ClientGenerations.Entry(
                    Long.parseLong(fields[1]), fields[2].intern(), Long.parseLong(fields[3])));
        }
    }

    /** The cause of a later build counts as a loss. */
    private static Break.Cause cause(String name) {
        return Arrays.stream(Break.Cause.values())
                .filter(cause -> cause.name().equals(name))
                .findFirst()
                .orElse(Break.Cause.LOSS);
    }
}
