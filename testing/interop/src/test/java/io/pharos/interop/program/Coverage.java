package io.pharos.interop.program;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Counts which ways to consume, kinds of step and kinds of waiting message have met. Thread-safe. */
final class Coverage {
    private final Set<Combination> reached = ConcurrentHashMap.newKeySet();

    /** An owed message, as far as an application can tell. */
    enum Waiting {
        NOTHING,
        /** No member runs. */
        QUEUED,
        /** A running member holds it, has prefetched it or is about to. */
        ON_ITS_WAY,
        RETRY
    }

    record Combination(Way way, String step, Waiting waiting) {}

    static String kindOf(Step step) {
        return step instanceof Enum<?> constant
                ? constant.name()
                : step.getClass().getSimpleName();
    }

    private static List<String> kinds() {
        return Stream.of(Step.class.getPermittedSubclasses())
                .flatMap(type -> type.isEnum()
                        ? Stream.of(type.getEnumConstants()).map(step -> kindOf((Step) step))
                        : Stream.of(type.getSimpleName()))
                .sorted()
                .toList();
    }

    void add(Result result) {
        reached.addAll(result.history().reached());
    }

    /** The counts, and all that was not reached. That includes what the generator never tries. */
    @Override
    public String toString() {
        int all = Way.values().length * kinds().size() * Waiting.values().length;
        StringBuilder text = new StringBuilder(reached.size() + " of " + all + " combinations reached. Not reached:");
        for (Way way : Way.values()) {
            for (Waiting waiting : Waiting.values()) {
                List<String> missing = kinds().stream()
                        .filter(step -> !reached.contains(new Combination(way, step, waiting)))
                        .toList();
                if (!missing.isEmpty()) {
                    text.append("%n  %s with %s: %s"
                            .formatted(way, waiting, missing.equals(kinds()) ? "any step" : String.join(" ", missing)));
                }
            }
        }
        return text.toString();
    }
}
