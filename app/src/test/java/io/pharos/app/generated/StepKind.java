package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.app.generated.step.Step;
import io.pharos.protocol.frame.RequestSpec;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * One kind of step: where it can run, how it is drawn, and which requests it stands for.
 *
 * @param weight its share of the steps, before a program changes it
 * @param requests those whose response or effect it checks, also through the code of a command
 * @param before types of the steps that give it something to act on
 * @param after types of the steps in which its effect shows
 */
record StepKind(
        Class<? extends Step> type,
        int weight,
        Set<Topology> topologies,
        Function<Dice, ? extends Step> draw,
        List<RequestSpec<?>> requests,
        Feature feature,
        List<Class<?>> before,
        List<Class<?>> after) {
    static <S extends Step> StepKind kind(
            Class<S> type, int weight, Function<Dice, S> draw, RequestSpec<?>... requests) {
        return new StepKind(
                type, weight, Set.of(Topology.values()), draw, List.of(requests), Feature.CORE, List.of(), List.of());
    }

    StepKind only(Topology... where) {
        return new StepKind(type, weight, Set.of(where), draw, requests, feature, before, after);
    }

    StepKind of(Feature owner) {
        return new StepKind(type, weight, topologies, draw, requests, owner, before, after);
    }

    /** The generator often puts such steps before it, with the same names. */
    StepKind needs(Class<?>... types) {
        return new StepKind(type, weight, topologies, draw, requests, feature, List.of(types), after);
    }

    /** The generator often puts such steps after it, with the same names. */
    StepKind showsIn(Class<?>... types) {
        return new StepKind(type, weight, topologies, draw, requests, feature, before, List.of(types));
    }
}
