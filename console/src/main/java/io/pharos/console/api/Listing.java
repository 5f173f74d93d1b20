package io.pharos.console.api;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.http.Input;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** One page of the items whose names match a search, and the number of all matches. */
record Listing<T>(List<T> page, int total) {
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_LIMIT = 1000;

    static <T> Listing<T> of(Input input, List<T> all, Function<T, String> name) {
        String search = requireNonNullElse(input.text("q"), "").strip().toLowerCase(Locale.ROOT);
        List<T> matches = all.stream()
                .filter(item -> name.apply(item).toLowerCase(Locale.ROOT).contains(search))
                .toList();
        List<T> page = matches.stream()
                .skip(input.integer("offset", 0, Integer.MAX_VALUE, 0))
                .limit(input.integer("limit", 1, MAX_LIMIT, DEFAULT_LIMIT))
                .toList();
        return new Listing<>(page, matches.size());
    }

    Map<String, Object> report(String key, Partial<?> rows) {
        return Map.of(key, rows.value(), "total", total, "failures", rows.failures());
    }
}
