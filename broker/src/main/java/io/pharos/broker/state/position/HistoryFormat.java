package io.pharos.broker.state.position;

import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of the history, as lines of text. They travel in fields of the offset records and snapshots that older builds
 * ignore, so they need no feature level. For the same reason, a line that this build does not know is skipped.
 *
 * <pre>
 * break GENERATION CAUSE LOG_OFFSET MILLIS [TOPIC]
 * ends GENERATION END,END,...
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

    static String line(String generation, AbandonedEnds ends) {
        return "ends " + generation + " " + ends.text();
    }

    static Stream<String> lines(History.Entry entry) {
        String line = line(entry.event(), entry.topic());
        AbandonedEnds ends = entry.ends();
        return ends == null
                ? Stream.of(line)
                : Stream.of(line, line(entry.event().generation(), ends));
    }

    static String line(ClientGenerations.Entry client) {
        return "client " + client.key() + " " + client.generation() + " " + client.millis();
    }

    static void read(String line, History history, ClientGenerations clients) {
        String[] fields = line.split(" ", 6);
        if (fields[0].equals("break") && fields.length >= 5) {
            history.add(
                    new Break(fields[1], cause(fields[2]), Long.parseLong(fields[3]), Long.parseLong(fields[4])),
                    fields.length > 5 ? fields[5] : null);
        } else if (fields[0].equals("ends") && fields.length >= 3) {
            history.setEnds(fields[1], AbandonedEnds.parse(fields[2]));
        } else if (fields[0].equals("client") && fields.length >= 4) {
            clients.put(new ClientGenerations.Entry(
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
