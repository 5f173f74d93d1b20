package io.pharos.app.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.step.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records which kinds of step have followed each other with the same names, because faults sit where two meet. */
final class PairCoverage {
    /** After this many programs, a pair that never met is a gap in the generator, and no accident. */
    private static final int ENOUGH_PROGRAMS = 5_000;

    private final Set<List<Class<?>>> unmet = new HashSet<>();
    private final int all;
    private int programs;

    PairCoverage(Topology topology) {
        List<StepKind> kinds = StepKinds.ALL.stream()
                .filter(kind -> kind.topologies().contains(topology))
                .toList();
        kinds.forEach(first -> kinds.forEach(second -> unmet.add(List.of(first.type(), second.type()))));
        all = unmet.size();
    }

    void add(History history) {
        programs++;
        List<Step> steps = history.steps();
        for (int later = 1; later < steps.size(); later++) {
            Step second = steps.get(later);
            steps.subList(0, later).stream()
                    .filter(first -> History.meet(first, second) && !areInOtherQueues(first, second))
                    .forEach(first -> unmet.remove(List.of(first.getClass(), second.getClass())));
        }
    }

    private static boolean areInOtherQueues(Step first, Step second) {
        return first instanceof Step.InQueue one
                && second instanceof Step.InQueue other
                && !one.queue().equals(other.queue());
    }

    Set<List<Class<?>>> unmet() {
        return unmet;
    }

    void check() {
        if (programs >= ENOUGH_PROGRAMS) {
            assertThat(unmet).as("the pairs of steps that never met").isEmpty();
        }
    }

    @Override
    public String toString() {
        return (all - unmet.size()) + " of " + all;
    }
}
