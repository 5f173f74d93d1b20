package io.pharos.interop.program;

import io.pharos.interop.program.Step.Fault;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What happens to one application, its topic and its consumer group. After the last step, a member is started if none runs,
 * each queue gets a new message, and everything that is owed must arrive.
 */
record Program(Library library, Way way, From from, List<Step> steps) {
    /** Where a new consumer asks to start. gRPC clients always ask for the end. */
    enum From {
        FIRST,
        LAST
    }

    static Program of(Library library, Way way, From from, Step... steps) {
        return new Program(library, way, from, List.of(steps));
    }

    Program with(List<Step> others) {
        return new Program(library, way, from, List.copyOf(others));
    }

    List<Fault> faults() {
        return steps.stream()
                .filter(Fault.class::isInstance)
                .map(Fault.class::cast)
                .toList();
    }

    /** Those of its group and its consumers; -1 for their defaults. */
    int maxRetries() {
        return steps.stream().anyMatch(Step.Incident.class::isInstance) ? 1 : -1;
    }

    boolean isPortable() {
        return way.isPortable() && steps.stream().allMatch(Step::isPortable);
    }

    /** The Java source, for {@link FixedPrograms}. */
    @Override
    public String toString() {
        return steps.stream()
                .map(step -> ", " + step)
                .collect(Collectors.joining("", "Program.of(" + library + ", " + way + ", " + from, ")"));
    }
}
