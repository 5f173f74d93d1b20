package io.pharos.simulation.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster and what happens to it, as lines of text. */
public record Scenario(List<Step> steps) {
    /** Ignores empty lines, and comments that begin with {@code #}. */
    public static Scenario parse(String text) {
        return new Scenario(text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Step::parse)
                .toList());
    }

    public Stream<Step> all(Step.Verb verb) {
        return steps.stream().filter(step -> step.verb() == verb);
    }

    public Scenario without(int from, int to) {
        List<Step> rest = new ArrayList<>(steps);
        rest.subList(from, to).clear();
        return new Scenario(rest);
    }

    @Override
    public String toString() {
        return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
    }
}
