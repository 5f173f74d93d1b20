package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A subject that the target has otherwise than every source, or that only one side has.
 *
 * @param own null if the target lacks it
 * @param others its value on each source that has it
 * @param isEverywhere whether every source has it
 * @param isAgreed whether {@code others} are all equal
 */
record Difference<T>(
        CatalogKind kind,
        String name,
        @Nullable T own,
        Map<BrokerClient, T> others,
        boolean isEverywhere,
        boolean isAgreed) {

    /** Compares one table. */
    static <T> List<Difference<T>> find(
            CatalogKind kind,
            Metadata target,
            List<Metadata> sources,
            Function<Metadata, Map<String, T>> table,
            BiPredicate<T, T> isEqual) {
        Set<String> names =
                new TreeSet<>(sources.isEmpty() ? Set.of() : table.apply(target).keySet());
        sources.forEach(source -> names.addAll(table.apply(source).keySet()));
        List<Difference<T>> differences = new ArrayList<>();
        for (String name : names) {
            Map<BrokerClient, T> others = new LinkedHashMap<>();
            sources.forEach(source -> Optional.ofNullable(table.apply(source).get(name))
                    .ifPresent(value -> others.put(source.broker(), value)));
            T own = table.apply(target).get(name);
            if (own == null
                    ? !others.isEmpty()
                    : others.values().stream().noneMatch(value -> isEqual.test(own, value))) {
                boolean areEqual = others.values().stream()
                        .allMatch(
                                value -> isEqual.test(others.values().iterator().next(), value));
                differences.add(new Difference<>(kind, name, own, others, others.size() == sources.size(), areEqual));
            }
        }
        return differences;
    }

    String subject() {
        return kind.describe(name);
    }

    boolean isMissing() {
        return own == null;
    }

    boolean isSurplus() {
        return others.isEmpty();
    }

    BrokerClient source() {
        return others.keySet().iterator().next();
    }

    T wanted() {
        return others.values().iterator().next();
    }
}
