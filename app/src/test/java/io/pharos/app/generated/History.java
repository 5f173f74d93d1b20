package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.model.Group;
import io.pharos.app.generated.model.Model;
import io.pharos.app.generated.step.PopSteps.WhilePopWaits;
import io.pharos.app.generated.step.Step;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The steps that a run has taken. The last one is still in progress, or has failed. */
record History(Topology topology, Model model, List<Step> steps) {
    Step last() {
        return steps.get(steps.size() - 1);
    }

    /** Whether two steps can concern the same topic and the same group. */
    static boolean meet(Step one, Step other) {
        return mayBeEqual(one.topic(), other.topic()) && mayBeEqual(one.group(), other.group());
    }

    private static boolean mayBeEqual(String one, String other) {
        return one == null || other == null || one.equals(other);
    }

    /** Whether such steps have happened in this order, each of which meets the last step. */
    @SafeVarargs
    final boolean has(Predicate<Step>... sequence) {
        int found = 0;
        for (Step step : steps.stream().flatMap(History::parts).toList()) {
            if (found < sequence.length && meet(step, last()) && sequence[found].test(step)) {
                found++;
            }
        }
        return found == sequence.length;
    }

    /** Whether such a step has happened, with any names. */
    boolean hasAnywhere(Predicate<Step> wanted) {
        return steps.stream().anyMatch(wanted);
    }

    private static Stream<Step> parts(Step step) {
        return step instanceof WhilePopWaits waits ? Stream.of(step, waits.meanwhile(), step) : Stream.of(step);
    }

    static Predicate<Step> any(Class<?>... types) {
        return step -> Stream.of(types).anyMatch(type -> type.isInstance(step));
    }

    /** The group of the last step. */
    Group group() {
        return model.group(last().group());
    }
}
