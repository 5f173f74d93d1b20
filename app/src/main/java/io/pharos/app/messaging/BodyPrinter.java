package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.app.cli.Environment;
import io.pharos.app.cli.Output;
import io.pharos.app.cli.Terminal;
import io.pharos.client.error.CorruptMessageException;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.extension.Deduplication;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Prints the messages of {@code pharos consume}. */
final class BodyPrinter {
    /** Tabs are harmless in a terminal, and common in data. */
    private static final Pattern BETWEEN_TABS = Pattern.compile("[^\t]+");

    private static final Pattern WITHIN_LINES = Pattern.compile("[^\t\n]+");

    private final Output output;
    private final PrintWriter out;
    private final Environment environment;
    private final boolean isRaw;
    private boolean hasMentionedRaw;
    private boolean hasMetCorrupt;

    private record Printed(
            String id,
            String topic,
            String broker,
            int queueId,
            long offset,
            Instant storeTime,
            @Nullable String tag,
            List<String> keys,
            Map<String, String> properties,
            String bodyEncoding,
            String body) {}

    BodyPrinter(Output output, PrintWriter out, Environment environment, boolean isRaw) {
        this.output = output;
        this.out = out;
        this.environment = environment;
        this.isRaw = isRaw;
    }

    boolean hasMetCorrupt() {
        return hasMetCorrupt;
    }

    /** Whether some output was lost, as after the end of a pipe's reader. */
    boolean isClosed() {
        return out.checkError() || environment.binaryOut().checkError();
    }

    void print(ReceivedMessage message) {
        byte[] body;
        try {
            body = message.body();
        } catch (CorruptMessageException failure) {
            hasMetCorrupt = true;
            output.notice(String.valueOf(failure.getMessage()));
            return;
        }
        String text = new String(body, UTF_8);
        boolean isText = Arrays.equals(text.getBytes(UTF_8), body);
        if (output.isJson()) {
            printJson(message, isText, isText ? text : Base64.getEncoder().encodeToString(body));
        } else if (isText) {
            printText(text);
        } else if (isRaw && !environment.outputIsTerminal()) {
            out.flush();
            environment.binaryOut().write(body, 0, body.length);
        } else {
            out.println("base64:" + Base64.getEncoder().encodeToString(body));
        }
    }

    private void printText(String text) {
        if (isRaw) {
            out.print(environment.outputIsTerminal() ? escaped(text, WITHIN_LINES) : text);
            out.print(text.endsWith("\n") ? "" : "\n");
            out.flush();
            return;
        }
        // A pipe may end at a terminal too.
        out.println(escaped(text, BETWEEN_TABS));
        if (!hasMentionedRaw && text.contains("\n")) {
            hasMentionedRaw = true;
            output.notice("line breaks are escaped, to keep each message on one line; --raw prints them");
        }
    }

    private static String escaped(String text, Pattern parts) {
        return parts.matcher(text)
                .replaceAll((MatchResult part) -> Matcher.quoteReplacement(Terminal.safeJson(part.group())));
    }

    private void printJson(ReceivedMessage message, boolean isText, String body) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        message.idempotencyKey().ifPresent(key -> properties.put(Deduplication.IDEMPOTENCY_KEY, key));
        output.json(new Printed(
                message.messageId(),
                message.topic(),
                message.queue().brokerName(),
                message.queue().queueId(),
                message.queueOffset(),
                message.storeTime(),
                message.tag().orElse(null),
                message.keys(),
                properties,
                isText ? "utf-8" : "base64",
                body));
    }
}
