package io.pharos.console.internal.api;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.Partial;
import io.pharos.console.internal.http.Input;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Searches a list by name and returns one page of it. */
final class Listing {
    private static final int DEFAULT_LIMIT = 50;
    private static final int MAX_LIMIT = 1000;

    private Listing() {}

    static <T> Map<String, Object> page(Input input, String key, Partial<List<T>> all, Function<T, String> name) {
        String search = requireNonNullElse(input.text("q"), "").strip().toLowerCase(Locale.ROOT);
        List<T> matches = all.value().stream()
                .filter(item -> name.apply(item).toLowerCase(Locale.ROOT).contains(search))
                .toList();
        List<T> page = matches.stream()
                .skip(input.integer("offset", 0, Integer.MAX_VALUE, 0))
                .limit(input.integer("limit", 1, MAX_LIMIT, DEFAULT_LIMIT))
                .toList();
        return Map.of(key, page, "total", matches.size(), "failures", all.failures());
    }
}
