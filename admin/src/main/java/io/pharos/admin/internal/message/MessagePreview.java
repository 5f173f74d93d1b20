package io.pharos.admin.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A message whose body may be truncated.
 *
 * @param bodyBytes the size of the whole body
 */
public record MessagePreview(StoredMessage message, int bodyBytes, boolean truncated) {
    /** A multiple of 4, so that truncated Base64 stays valid. */
    private static final int MAX_CHARS = 8192;

    public static MessagePreview whole(StoredMessage message) {
        return new MessagePreview(message, size(message), false);
    }

    /** Keeps the first 8,192 characters of the body. */
    public static MessagePreview of(StoredMessage message) {
        String body = message.body();
        if (body.length() <= MAX_CHARS) {
            return whole(message);
        }
        int end = Character.isLowSurrogate(body.charAt(MAX_CHARS)) ? MAX_CHARS - 1 : MAX_CHARS;
        return new MessagePreview(
                new StoredMessage(
                        message.id(),
                        message.offsetId(),
                        message.topic(),
                        message.broker(),
                        message.queueId(),
                        message.offset(),
                        message.storeTime(),
                        message.bornTime(),
                        message.bornHost(),
                        message.reconsumeTimes(),
                        message.properties(),
                        message.bodyEncoding(),
                        body.substring(0, end)),
                size(message),
                true);
    }

    private static int size(StoredMessage message) {
        String body = message.body();
        if (message.bodyEncoding().equals("utf-8")) {
            return body.getBytes(UTF_8).length;
        }
        int padding = body.endsWith("==") ? 2 : body.endsWith("=") ? 1 : 0;
        return body.length() / 4 * 3 - padding;
    }
}
