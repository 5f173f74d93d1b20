package io.pharos.interop.program;

import io.pharos.interop.program.Step.Fault;
import java.util.List;
import java.util.Set;

/** Programs that run at once on one cluster, so that they share their waiting. All have the same faults. */
record Batch(Topology topology, List<Program> programs, Set<ClientLimit> excused) {
    Batch(Topology topology, List<Program> programs) {
        this(topology, programs, Set.of(ClientLimit.values()));
    }

    Batch {
        if (programs.stream().map(Program::faults).distinct().count() != 1) {
            throw new IllegalArgumentException("a batch needs programs with the same faults");
        }
    }

    List<Fault> faults() {
        return programs.get(0).faults();
    }
}
