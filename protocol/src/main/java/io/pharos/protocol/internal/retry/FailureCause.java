package io.pharos.protocol.internal.retry;

import java.util.regex.Pattern;

/** The text with which a consumer says why a message has failed. It is the user's, so it is one bounded line. */
public final class FailureCause {
    /** The property of a dead letter that has it. */
    public static final String PROPERTY = "PHAROS_FAILURE_CAUSE";

    /** In UTF-8. It holds 1,000 characters of any script. */
    public static final int MAX_BYTES = 3_000;

    private static final int MAX_CHARS = MAX_BYTES / 3;
    private static final Pattern CONTROLS = Pattern.compile("\\p{Cc}+");

    private FailureCause() {}

    /** Truncates a text, and replaces its control characters, which would separate properties. */
    public static String of(String text) {
        int end = Math.min(text.length(), MAX_CHARS);
        String kept = text.substring(0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
        for (int i = 0; i < kept.length(); i++) {
            if (Character.isISOControl(kept.charAt(i))) {
                return CONTROLS.matcher(kept).replaceAll(" ");
            }
        }
        return kept;
    }
}
