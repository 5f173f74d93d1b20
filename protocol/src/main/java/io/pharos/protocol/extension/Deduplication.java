package io.pharos.protocol.extension;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.TopicConfig;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The names and limits of deduplication, an extension that brokers, clients and tools share. */
public final class Deduplication {
    /** The topic attribute with the window, such as {@code 10m}. */
    public static final String WINDOW_ATTRIBUTE = "dedup.window";

    /** The message property that replaces the unique key as the message's id. */
    public static final String IDEMPOTENCY_KEY = "IDEMPOTENCY_KEY";

    /** The longest id, in UTF-8 bytes. */
    public static final int MAX_ID_BYTES = 256;

    public static final long MAX_WINDOW_MILLIS = 24 * 3_600_000L;

    /** The producer group of tools that move stored messages. Its sends are never duplicates. */
    public static final String TOOLS_GROUP = "PHAROS_ADMIN";

    /** In each send response of a topic with a window: the window in milliseconds. */
    public static final String WINDOW_FIELD = "dedupWindow";

    /** In a send response if a message was a duplicate: a {@link Receipt} for each message of the request. */
    public static final String RECEIPTS_FIELD = "dedupReceipts";

    private static final int MAX_WINDOW_LENGTH = 6;

    private Deduplication() {}

    /**
     * Where a message was first stored.
     *
     * @param queueOffset -1 for a delayed, timed or half message
     * @param uniqueKey of the stored message; empty if it has none
     */
    public record Receipt(int queueId, long queueOffset, String uniqueKey) {}

    /**
     * A window in milliseconds: 0 for {@code off}, and -1 unless it is 1s to 24h in whole seconds, minutes or hours.
     */
    public static long parseWindow(String text) {
        if (text.equals("off")) {
            return 0;
        }
        if (text.length() < 2 || text.length() > MAX_WINDOW_LENGTH) {
            return -1;
        }
        long count = 0;
        for (int i = 0; i < text.length() - 1; i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                return -1;
            }
            count = count * 10 + (digit - '0');
        }
        long millis = switch (text.charAt(text.length() - 1)) {
            case 's' -> count * 1_000;
            case 'm' -> count * 60_000;
            case 'h' -> count * 3_600_000;
            default -> 0;
        };
        return millis > 0 && millis <= MAX_WINDOW_MILLIS ? millis : -1;
    }

    /** A topic's window in milliseconds; 0 if it has none. */
    public static long windowOf(TopicConfig topic) {
        String text = topic.attributes().get(WINDOW_ATTRIBUTE);
        return text == null ? 0 : Math.max(0, parseWindow(text));
    }

    public static boolean isTooLong(String id) {
        return id.length() > MAX_ID_BYTES / 3 && id.getBytes(UTF_8).length > MAX_ID_BYTES;
    }

    /** The value of {@link #RECEIPTS_FIELD}. */
    public static String encodeReceipts(List<Receipt> receipts) {
        return receipts.stream()
                .map(receipt ->
                        receipt.queueId + "," + receipt.queueOffset + "," + URLEncoder.encode(receipt.uniqueKey, UTF_8))
                .collect(Collectors.joining(";"));
    }

    /**
     * The receipts in a send response; empty if no message was a duplicate.
     *
     * @throws IllegalArgumentException if the field is malformed
     */
    public static List<Receipt> decodeReceipts(ExtFields response) {
        String text = response.get(RECEIPTS_FIELD);
        if (text == null) {
            return List.of();
        }
        List<Receipt> receipts = new ArrayList<>();
        for (String entry : text.split(";", -1)) {
            String[] parts = entry.split(",", -1);
            if (parts.length != 3) {
                throw new IllegalArgumentException(
                        RECEIPTS_FIELD + " has the malformed entry " + Quoted.bounded(entry));
            }
            receipts.add(new Receipt(
                    Integer.parseInt(parts[0]), Long.parseLong(parts[1]), URLDecoder.decode(parts[2], UTF_8)));
        }
        return receipts;
    }
}
