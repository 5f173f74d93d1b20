package io.pharos.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/**
 * Names a timed message for a recall: URL-safe Base64 of {@code v1 TOPIC BROKER TIMESTAMP KEY}. Pharos appends
 * {@code #ID}, which Apache RocketMQ's clients ignore. Source: its {@code RecallMessageHandle}.
 *
 * @param timestamp the stored due time plus 1, in milliseconds since 1970
 * @param uniqueKey the message's unique key
 * @param timerId Pharos's id of the timer; -1 in a handle of Apache RocketMQ
 */
public record RecallHandle(String topic, String brokerName, long timestamp, String uniqueKey, long timerId) {
    private static final int FIELDS = 5;

    /** The handle as it is sent. */
    public String text() {
        String plain = "v1 " + topic + " " + brokerName + " " + timestamp + " " + uniqueKey
                + (timerId < 0 ? "" : " #" + timerId);
        return Base64.getUrlEncoder().encodeToString(plain.getBytes(UTF_8));
    }

    /**
     * Decodes a handle.
     *
     * @throws IllegalArgumentException if the text is not a handle
     */
    public static RecallHandle parse(String text) {
        String invalid = "recall handle is invalid; pass the handle of the send result unchanged";
        try {
            String[] fields = new String(Base64.getUrlDecoder().decode(text), UTF_8).split(" ", FIELDS);
            if (fields.length == FIELDS && fields[0].equals("v1")) {
                String rest = fields[FIELDS - 1];
                int mark = rest.lastIndexOf(" #");
                return new RecallHandle(
                        fields[1],
                        fields[2],
                        Long.parseLong(fields[3]),
                        mark < 0 ? rest : rest.substring(0, mark),
                        mark < 0 ? -1 : Long.parseLong(rest.substring(mark + 2)));
            }
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(invalid, malformed);
        }
        throw new IllegalArgumentException(invalid);
    }
}
