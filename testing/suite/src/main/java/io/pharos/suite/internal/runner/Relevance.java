package io.pharos.suite.internal.runner;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ranks tests by how closely they use a class. Every test that starts a broker reaches all of its classes, so reachability
 * selects nothing. Instead, the class passes a weight to its users in equal shares, and they pass it on. A path through a class
 * with many users thus counts little. A test's weight is divided by what it gets from all classes together, so that a test of one
 * subject comes before a test of everything.
 */
final class Relevance {
    private static final int MAX_STEPS = 12;

    private final UsageGraph graph;
    private final Map<String, Double> fromAllClasses;

    Relevance(UsageGraph graph) {
        this.graph = graph;
        this.fromAllClasses = spread(graph.mainClasses());
    }

    /** The tests that use a class of the main code, closest first. */
    List<TestClass> rank(String name, List<TestClass> tests) {
        Map<String, Double> weights = spread(Set.of(name));
        return tests.stream()
                .filter(test -> weights.containsKey(test.name()))
                .sorted(Comparator.comparingDouble((TestClass test) ->
                                weights.getOrDefault(test.name(), 0.0) / fromAllClasses.getOrDefault(test.name(), 1.0))
                        .reversed())
                .toList();
    }

    private Map<String, Double> spread(Collection<String> names) {
        Map<String, Double> total = new HashMap<>();
        Map<String, Double> arrived = new HashMap<>();
        for (String name : names) {
            arrived.put(name, 1.0);
        }
        for (int step = 0; step < MAX_STEPS; step++) {
            Map<String, Double> passed = new HashMap<>();
            arrived.forEach((name, weight) -> {
                total.merge(name, weight, Double::sum);
                Set<String> users = graph.usersOf(name);
                users.forEach(user -> passed.merge(user, weight / users.size(), Double::sum));
            });
            arrived = passed;
        }
        return total;
    }
}
