package io.pharos.admin.internal.rpc;

import java.util.Collection;
import java.util.stream.Collectors;

/** Shortens lists of names in messages. */
public final class Examples {
    private Examples() {}

    /** For example {@code a, b and 7 more}. */
    public static String of(Collection<String> names, int max) {
        return names.stream().limit(max).collect(Collectors.joining(", "))
                + (names.size() > max ? " and " + (names.size() - max) + " more" : "");
    }
}
