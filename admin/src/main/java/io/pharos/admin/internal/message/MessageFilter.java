package io.pharos.admin.internal.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that a message must all meet. A null one is not checked.
 *
 * @param tag one tag, or a subscription's expression
 * @param key one of its keys, or its ordering key
 * @param property {@code NAME=VALUE}. As in SQL, the value may be in single quotes
 * @param text a part of the body, in UTF-8 or in GB 18030, which includes GBK, or with the escapes of JSON. The rest of the body may be binary
 */
public record MessageFilter(
        @Nullable String tag,
        @Nullable String key,
        @Nullable String property,
        @Nullable String text) {
    private static final Pattern QUOTED = Pattern.compile("'((?:[^']|'')*+)'");
    private static final Pattern OTHER_SQL = Pattern.compile("^[^=]*[<>!]=|^[^=]*==|\\s(?i:AND|OR)\\s");
    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|([/\"\\\\]))");
    private static final List<Charset> CHARSETS = Stream.of("UTF-8", "GB18030")
            .filter(Charset::isSupported)
            .map(Charset::forName)
            .toList();

    public MessageFilter {
        if (property != null && property.indexOf('=') < 1) {
            throw AdminException.invalid("the property must be NAME=VALUE");
        }
    }

    /** Decodes the body only if the properties match. */
    Optional<StoredMessage> select(String broker, MessageRecord record) {
        boolean matches = (tag == null || hasTag(record, tag))
                && (key == null || MessageFinder.hasKeyOrOrderingKey(record, key))
                && (property == null || hasProperty(record, property));
        return matches ? Optional.of(StoredMessage.of(broker, record)).filter(this::hasText) : Optional.empty();
    }

    /** For a search that has found nothing. A value may look like SQL, so that is no reason to refuse it earlier. */
    void refuseSql() {
        if (property != null && OTHER_SQL.matcher(property).find()) {
            throw AdminException.invalid("the property is compared as one NAME=VALUE, not as SQL, and no message has '"
                    + Quoted.bounded(property) + "'; give one name and its value");
        }
    }

    private static boolean hasTag(MessageRecord record, String wanted) {
        String own = requireNonNullElse(MessageProperties.get(record.properties(), MessageProperties.TAGS), "");
        return wanted.equals(own) || MessageFinder.isSelectedBy(wanted, own);
    }

    private static boolean hasProperty(MessageRecord record, String wanted) {
        String[] pair = wanted.split("=", 2);
        if (pair[1].equals(MessageProperties.get(record.properties(), pair[0]))) {
            return true;
        }
        Matcher quoted = QUOTED.matcher(pair[1].strip());
        String value = quoted.matches() ? quoted.group(1).replace("''", "'") : pair[1].strip();
        return value.equals(MessageProperties.get(record.properties(), pair[0].strip()));
    }

    /** PHP and Python write Chinese characters in JSON as escapes, and PHP also the slashes of a URL. */
    private static String unescaped(String json) {
        return JSON_ESCAPE
                .matcher(json)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) == null
                                ? escape.group(2)
                                : Character.toString(Integer.parseInt(escape.group(1), 16))));
    }

    private boolean hasText(StoredMessage message) {
        if (text == null) {
            return true;
        }
        if (message.bodyEncoding().equals("utf-8")) {
            return message.body().contains(text) || unescaped(message.body()).contains(text);
        }
        // In ISO 8859-1, a character is a byte.
        String bytes = new String(Base64.getDecoder().decode(message.body()), ISO_8859_1);
        return CHARSETS.stream().anyMatch(charset -> bytes.contains(new String(text.getBytes(charset), ISO_8859_1)));
    }
}
