package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.compare.Differences;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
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
        Map<BrokerClient, Map<String, T>> sides = new LinkedHashMap<>();
        Stream.concat(Stream.of(target), sources.stream()).forEach(side -> sides.put(side.broker(), table.apply(side)));
        List<Difference<T>> differences = new ArrayList<>();
        new TreeMap<>(Differences.of(sides, isEqual)).forEach((name, others) -> {
            T own = others.remove(target.broker());
            if (own == null || others.values().stream().noneMatch(value -> isEqual.test(own, value))) {
                differences.add(new Difference<>(
                        kind, name, own, others, others.size() == sources.size(), Differences.agree(others, isEqual)));
            }
        });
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
