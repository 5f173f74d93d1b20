package io.pharos.admin.internal.catchup;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.protocol.internal.roster.Subject;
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
 * @param others its value on each source that has it and counts
 * @param isEverywhere whether every source that counts has it
 * @param isAgreed whether {@code others} are all equal, and newer than the target's value
 */
record Difference<T>(
        Subject subject, @Nullable T own, Map<BrokerClient, T> others, boolean isEverywhere, boolean isAgreed) {

    /** Compares one table. A source that has itself missed a change of a subject counts only if all sources have. */
    static <T> List<Difference<T>> find(
            Subject.Type type,
            Metadata target,
            List<Metadata> sources,
            Function<Metadata, Map<String, T>> table,
            BiPredicate<T, T> isEqual) {
        Set<String> names =
                new TreeSet<>(sources.isEmpty() ? Set.of() : table.apply(target).keySet());
        sources.forEach(source -> names.addAll(table.apply(source).keySet()));
        List<Difference<T>> differences = new ArrayList<>();
        for (String name : names) {
            Subject subject = type.of(name);
            List<Metadata> current = sources.stream()
                    .filter(source -> !source.missed().contains(subject))
                    .toList();
            List<Metadata> counted = current.isEmpty() ? sources : current;
            Map<BrokerClient, T> others = new LinkedHashMap<>();
            counted.forEach(source -> Optional.ofNullable(table.apply(source).get(name))
                    .ifPresent(value -> others.put(source.broker(), value)));
            T own = table.apply(target).get(name);
            if (own == null
                    ? !others.isEmpty()
                    : others.values().stream().noneMatch(value -> isEqual.test(own, value))) {
                boolean areEqual = others.values().stream()
                        .allMatch(
                                value -> isEqual.test(others.values().iterator().next(), value));
                differences.add(new Difference<>(
                        subject,
                        own,
                        others,
                        others.size() == counted.size(),
                        areEqual && counted.stream().allMatch(source -> isNewer(source, target, subject))));
            }
        }
        return differences;
    }

    /** A record outlasts the repetition of its command, so an earlier one does not count against a source. */
    private static boolean isNewer(Metadata source, Metadata target, Subject subject) {
        long targetMissed =
                target.missed().timeOf(subject).orElse(target.wasAway() || !target.isServing() ? Long.MAX_VALUE : 0);
        return source.missed()
                .timeOf(subject)
                .map(millis -> millis < targetMissed)
                .orElse(true);
    }

    String name() {
        return subject.name();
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
