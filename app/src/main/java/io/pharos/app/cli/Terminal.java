package io.pharos.app.cli;

/** Keeps control characters in remote text from reaching a terminal. */
public final class Terminal {
    private Terminal() {}

    /** The text on one line, with each control or formatting character replaced by {@code ?}. */
    public static String safe(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        text.codePoints().forEach(c -> safe.appendCodePoint(isControl(c) ? '?' : c));
        return safe.toString();
    }

    /** Escapes the control characters that JSON allows in strings. The compact document keeps its meaning. */
    public static String safeJson(String json) {
        StringBuilder safe = new StringBuilder(json.length());
        json.codePoints().forEach(c -> {
            if (isControl(c)) {
                for (char unit : Character.toChars(c)) {
                    safe.append(String.format("\\u%04X", (int) unit));
                }
            } else {
                safe.appendCodePoint(c);
            }
        });
        return safe.toString();
    }

    private static boolean isControl(int c) {
        int type = Character.getType(c);
        return type == Character.CONTROL
                || type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR;
    }
}
