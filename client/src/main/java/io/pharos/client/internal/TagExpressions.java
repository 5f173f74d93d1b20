package io.pharos.client.internal;

import io.pharos.protocol.frame.Quoted;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes tag expressions that are legal but would select other messages than their author means. */
public final class TagExpressions {
    /** Separators of other notations, also in their full-width forms, and the signs of an SQL filter. */
    private static final Pattern OTHER_SYNTAX =
            Pattern.compile("[,;|&\\uFF0C\\uFF1B\\uFF5C\\u3001'\"]|(?i)\\s(or|and)\\s");

    private static final Pattern SPACE = Pattern.compile("\\S\\s+\\S");

    private TagExpressions() {}

    /** Describes a wrong separator or a wildcard, with the remedy; null if there is none. */
    public static @Nullable String mistakeIn(String expression) {
        String all = expression.strip();
        if (all.isEmpty() || all.equals("*")) {
            return null;
        }
        String tags = all.replace("||", " ");
        if (tags.isBlank() || OTHER_SYNTAX.matcher(tags).find()) {
            return describe(all, "only '||' separates tags");
        }
        return tags.contains("*") ? describe(all, "'*' is a wildcard only when it stands alone") : null;
    }

    /** As {@link #mistakeIn}, and also for a tag with a space, which may be meant as two tags. */
    public static @Nullable String doubtAbout(String expression) {
        for (String tag : expression.split("\\|\\|", -1)) {
            if (SPACE.matcher(tag).find()) {
                return describe(expression, "a space does not separate tags");
            }
        }
        return mistakeIn(expression);
    }

    private static String describe(String expression, String rule) {
        return "tags is [" + Quoted.bounded(expression) + "], but " + rule + ", so messages may be skipped; write"
                + " \"paid || refunded\", or for a tag with such characters the filter TAGS = '...'";
    }
}
