package io.pharos.interop.program;

import java.util.Optional;

/**
 * The outcome of one run of a program.
 *
 * @param name that of its topic and group, and of the file with its history in the lab's directory
 */
record Result(String name, Program program, Optional<Violation> violation, int repeats, History history) {
    boolean breaks(Violation.Rule rule) {
        return violation.isPresent() && violation.get().rule() == rule;
    }

    /**
     * A run that has failed has ended early, so its count says nothing. Neither does one with a freeze: only Pharos gives the
     * frozen member's queues to the others, and that member then resumes with what it has fetched.
     */
    boolean repeatsMoreThan(Result other) {
        return other.violation.isEmpty()
                && !program.faults().contains(Step.Fault.FREEZE_CONSUMERS)
                && repeats > other.repeats;
    }

    Result failing(Violation reason) {
        return new Result(name, program, Optional.of(reason), repeats, history);
    }

    /** Adds to a failure how the same program did on Apache RocketMQ. */
    Result beside(Result onApache) {
        Violation own = violation.orElseThrow();
        return failing(new Violation(own.rule(), own.detail() + "; on Apache RocketMQ, " + onApache.verdict()));
    }

    private String verdict() {
        return name + ": "
                + violation.map(each -> each.rule() + ": " + each.detail()).orElse("passed");
    }

    @Override
    public String toString() {
        return verdict() + "\n    " + program;
    }
}
