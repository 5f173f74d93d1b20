package io.pharos.console.api;

import static java.util.Objects.requireNonNullElse;

import io.pharos.console.http.ApiException;
import io.pharos.console.http.Input;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The orders of a list, of which the fields {@code sort} and {@code reverse} choose one. The first is the default. */
final class Ordering<T> {
    private final Map<String, Comparator<T>> orders = new LinkedHashMap<>();

    Ordering<T> byText(String name, Function<T, String> key) {
        return by(name, Comparator.comparing(key));
    }

    /** The highest comes first. */
    Ordering<T> byNumber(String name, ToLongFunction<T> key) {
        return by(name, Comparator.comparingLong(key).reversed());
    }

    /** Keeps the order in which the items are given. */
    Ordering<T> asGiven(String name) {
        return byNumber(name, item -> 0);
    }

    private Ordering<T> by(String name, Comparator<T> order) {
        orders.put(name, order);
        return this;
    }

    List<T> apply(Input input, List<T> items) {
        Comparator<T> order = orders.get(requireNonNullElse(
                input.text("sort"), orders.keySet().iterator().next()));
        if (order == null) {
            throw ApiException.invalid("sort", "sort must be one of " + orders.keySet());
        }
        List<T> sorted = new ArrayList<>(items);
        sorted.sort(order);
        if (input.flag("reverse")) {
            Collections.reverse(sorted);
        }
        return sorted;
    }
}
