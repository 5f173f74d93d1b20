package io.pharos.server.text;

import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prepares text from {@link TextFiles} for a YAML parser, which refuses control characters even in comments. */
public final class YamlText {
    private static final Pattern COMMENT = Pattern.compile("(^|[ \\t])#");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\t]]");

    private YamlText() {}

    /**
     * Replaces the control characters in comments. Text in an unknown encoding has some.
     *
     * @throws IllegalArgumentException that starts with the line, for such a character outside a comment
     */
    public static String clean(String text) {
        StringJoiner cleaned = new StringJoiner("\n");
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            Matcher comment = COMMENT.matcher(line);
            int end = comment.find() ? comment.start() : line.length();
            if (CONTROL.matcher(line).region(0, end).find()) {
                throw new IllegalArgumentException("line " + number
                        + ": the line has a control character, or text in an unknown encoding; save the file as UTF-8");
            }
            cleaned.add(CONTROL.matcher(line).replaceAll("?"));
        }
        return cleaned.toString();
    }
}
