package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Quoted;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fixed words of ACL 2.0, which are written capitalized and read in any case. */
final class Words {
    private Words() {}

    static String of(Enum<?> value) {
        return value.name().charAt(0) + value.name().substring(1).toLowerCase(Locale.ROOT);
    }

    static <E extends Enum<E>> E parse(E[] values, String what, String word) {
        for (E value : values) {
            if (value.name().equalsIgnoreCase(word.strip())) {
                return value;
            }
        }
        throw unknown(what, word, Stream.of(values).map(Words::of).collect(Collectors.joining(", ")));
    }

    /** Whether a word is the first of two. */
    static boolean isFirst(String what, String word, String first, String second) {
        if (!word.strip().equalsIgnoreCase(first) && !word.strip().equalsIgnoreCase(second)) {
            throw unknown(what, word, first + " or " + second);
        }
        return word.strip().equalsIgnoreCase(first);
    }

    private static IllegalArgumentException unknown(String what, String word, String known) {
        return new IllegalArgumentException("unknown " + what + " [" + Quoted.bounded(word) + "]; use " + known);
    }
}
