package io.pharos.suite.internal.runner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which class runs next. Long classes start first, so that short ones fill the end. A browser precedes them,
 * because it would otherwise wait for the whole module {@code interop}, and then run alone. Unit tests come first beside a
 * cluster, because they end before its next burst. A running JVM is preferred, because a new one must load and compile
 * everything again. Not thread-safe.
 */
final class Schedule {
    /** At most {@code max} of the matching classes run at a time. */
    record Limit(Predicate<TestClass> classes, int max) {}

    private final List<TestClass> waiting;
    private final List<TestClass> running = new ArrayList<>();
    private final List<Limit> limits;

    Schedule(List<TestClass> classes, List<Limit> limits) {
        this.waiting = new ArrayList<>(classes);
        this.waiting.sort(Comparator.comparingInt(TestClass::weight).reversed());
        this.limits = limits;
    }

    int running() {
        return running.size();
    }

    int runningClusters() {
        return (int) running.stream().filter(TestClass::isCluster).count();
    }

    /** Whether the JVM of a finished class can be used again. */
    boolean hasWaitingFor(TestClass finished) {
        return waiting.stream().anyMatch(finished::sharesJvmWith);
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /**
     * Starts a class, unless the limits and the running classes allow none.
     *
     * @param idle the last class of each JVM that has nothing to do
     */
    Optional<TestClass> start(List<TestClass> idle) {
        List<TestClass> allowed = waiting.stream().filter(this::isAllowed).toList();
        allowed = prefer(allowed, TestClass::isBrowser);
        allowed = prefer(allowed, TestClass::isCluster);
        allowed = prefer(allowed, test -> runningClusters() > 0 && test.isUnit());
        // It keeps one core busy for minutes, so it would disturb a cluster, and leave a core idle at the end.
        allowed = prefer(allowed, test -> runningClusters() == 0 && test.isSimulation());
        allowed = prefer(allowed, test -> idle.stream().anyMatch(test::sharesJvmWith));
        Optional<TestClass> next = allowed.stream().max(Comparator.comparingDouble(this::workPerJvm));
        next.ifPresent(waiting::remove);
        next.ifPresent(running::add);
        return next;
    }

    void finish(TestClass test) {
        running.remove(test);
    }

    private static List<TestClass> prefer(List<TestClass> classes, Predicate<TestClass> preferred) {
        return classes.stream().anyMatch(preferred)
                ? classes.stream().filter(preferred).toList()
                : classes;
    }

    private boolean isAllowed(TestClass test) {
        return running.stream().noneMatch(test::conflictsWith)
                && limits.stream()
                        .filter(limit -> limit.classes().test(test))
                        .allMatch(limit ->
                                running.stream().filter(limit.classes()).count() < limit.max());
    }

    /** The work that each JVM of the class's module would have left with one more JVM. */
    private double workPerJvm(TestClass test) {
        int work = waiting.stream()
                .filter(other -> !other.isCluster() && (other.equals(test) || other.sharesJvmWith(test)))
                .mapToInt(TestClass::weight)
                .sum();
        long jvms = running.stream()
                .filter(other -> !other.isCluster() && other.sharesJvmWith(test))
                .count();
        return work / (jvms + 1.0);
    }
}
