package io.pharos.simulation.history;

import io.pharos.simulation.scenario.Step.Verb;

/** A consumer joins its group, leaves it, is killed or is frozen. Only a freeze takes time. */
public final class MemberEvent extends Period {
    public final Verb kind;
    public final int process;

    MemberEvent(double start, Verb kind, int process) {
        super(start);
        this.kind = kind;
        this.process = process;
    }

    public boolean isFailure() {
        return kind == Verb.CRASH || kind == Verb.HANG;
    }
}
