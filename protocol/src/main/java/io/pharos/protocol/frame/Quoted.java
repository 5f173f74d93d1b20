package io.pharos.protocol.frame;

/** Sanitizes remote text for a log line or a remark: limits its length and shows control characters as {@code ?}. */
public final class Quoted {
    private static final int MAX_CHARS = 120;
    private static final int MAX_REASON_CHARS = 600;

    private Quoted() {}

    /** The text, truncated to 120 characters, without control characters. */
    public static String bounded(String text) {
        return sanitize(text, MAX_CHARS);
    }

    /** The same with 600 characters, for another server's error, which ends with its remedy. */
    public static String boundedReason(String text) {
        return sanitize(text, MAX_REASON_CHARS);
    }

    private static String sanitize(String text, int maxChars) {
        int length = Math.min(text.length(), maxChars);
        StringBuilder safe = new StringBuilder(length + 3);
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            safe.append(Character.isISOControl(c) ? '?' : c);
        }
        return text.length() > maxChars ? safe.append("...").toString() : safe.toString();
    }
}
