package io.pharos.admin.internal.compare;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;

/** Compares tables by name, or the settings of one item by key. A side is a broker group, or a cluster file. */
public final class Differences {
    private Differences() {}

    /** As the other {@code of}, by {@code equals}. */
    public static <S, K, V> Map<K, Map<S, V>> of(Map<S, ? extends Map<K, V>> sides) {
        return of(sides, Objects::equals);
    }

    /**
     * The keys that a side lacks, or whose values differ, each with its value on the sides that have it. Keys and sides keep their order.
     *
     * @param isEqual compares the first side's value with another one
     */
    public static <S, K, V> Map<K, Map<S, V>> of(Map<S, ? extends Map<K, V>> sides, BiPredicate<V, V> isEqual) {
        Map<K, Map<S, V>> byKey = new LinkedHashMap<>();
        sides.forEach((side, table) -> table.forEach((key, value) ->
                byKey.computeIfAbsent(key, first -> new LinkedHashMap<>()).put(side, value)));
        byKey.values().removeIf(values -> values.size() == sides.size() && agree(values, isEqual));
        return byKey;
    }

    /** Whether the sides that have a value have the same one. */
    public static <V> boolean agree(Map<?, V> values, BiPredicate<V, V> isEqual) {
        return values.values().stream()
                .allMatch(value -> isEqual.test(values.values().iterator().next(), value));
    }
}
