package io.pharos.app.message;

import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.Table;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.message.MessageProperties;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats stored messages as human-readable text. */
public final class MessageText {
    private static final int MAX_BODY_CHARS = 60;

    private MessageText() {}

    public static void table(Output out, List<StoredMessage> messages, int limit) {
        table(out, messages, limit, Map.of());
    }

    /** Adds the cause of each dead letter. */
    static void letterTable(Output out, List<StoredMessage> letters, int limit) {
        table(out, letters, limit, Map.of("CAUSE", FailureCause.PROPERTY));
    }

    /** {@code further} has the property of each further column, by its title. */
    private static void table(Output out, List<StoredMessage> messages, int limit, Map<String, String> further) {
        List<String> titles =
                new ArrayList<>(List.of("ID", "STORED", "BROKER", "QUEUE", "OFFSET", "TAG", "KEYS", "BODY"));
        titles.addAll(further.keySet());
        Table table = new Table(titles.toArray(String[]::new));
        for (StoredMessage message : messages) {
            String body = body(message);
            List<@Nullable Object> cells = new ArrayList<>(Arrays.<@Nullable Object>asList(
                    message.id(),
                    message.storeTime(),
                    message.broker(),
                    message.isWaiting() ? null : message.queueId(),
                    message.isWaiting() ? "waiting" : message.offset(),
                    message.properties().get(MessageProperties.TAGS),
                    message.properties().get(MessageProperties.KEYS),
                    body.length() > MAX_BODY_CHARS ? body.substring(0, MAX_BODY_CHARS) + "..." : body));
            further.values().forEach(name -> cells.add(message.properties().get(name)));
            table.row(cells.toArray());
        }
        out.table(table);
        if (messages.size() == limit) {
            out.notice("there may be more messages; raise --limit");
        }
    }

    static void details(Output out, StoredMessage message) {
        Table table = new Table("Id", message.id());
        table.row("Offset id", message.offsetId());
        table.row(
                "Position",
                message.topic() + " on " + message.broker() + ", queue " + message.queueId() + ", offset "
                        + message.offset());
        table.row("Sent", message.bornTime() + " by " + message.bornHost());
        table.row("Stored", message.storeTime());
        table.row("Retries", message.reconsumeTimes());
        message.properties().forEach((name, value) -> table.row("Property", name + "=" + value));
        table.row("Body", body(message));
        out.table(table);
        out.line("");
    }

    private static String body(StoredMessage message) {
        return message.bodyEncoding().equals("utf-8") ? message.body() : message.bodyEncoding() + ":" + message.body();
    }
}
