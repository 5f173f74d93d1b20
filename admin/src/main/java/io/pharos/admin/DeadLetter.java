package io.pharos.admin;

import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/**
 * A message that a consumer group has given up on.
 *
 * @param messageId the id that its producer gave it
 * @param topic to which it was sent; the dead letter topic if that is unknown
 * @param broker the {@code brokerName} of the broker group that stores it
 * @param time when it became a dead letter
 * @param properties all of them, such as {@code TAGS}, {@code KEYS} and {@code PHAROS_FAILURE_CAUSE}
 * @param body read-only; decompressed, unless it is corrupt
 */
public record DeadLetter(
        String messageId, String topic, String broker, Instant time, Map<String, String> properties, ByteBuffer body) {
    /** Returns a view with its own position. */
    @Override
    public ByteBuffer body() {
        return body.asReadOnlyBuffer();
    }

    static DeadLetter of(StoredMessage letter) {
        byte[] body = letter.bodyEncoding().equals("utf-8")
                ? letter.body().getBytes(StandardCharsets.UTF_8)
                : Base64.getDecoder().decode(letter.body());
        return new DeadLetter(
                letter.id(),
                letter.properties().getOrDefault(MessageProperties.RETRY_TOPIC, letter.topic()),
                letter.broker(),
                letter.storeTime(),
                Map.copyOf(letter.properties()),
                ByteBuffer.wrap(body));
    }
}
