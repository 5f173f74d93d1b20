package io.pharos.simulation.history;

import io.pharos.simulation.scenario.Step.Verb;

/** A fault of one server. */
public final class Outage extends Period {
    public final Verb kind;
    public final String server;

    /** Null for a name server. */
    public final String group;

    Outage(double start, Verb kind, String server, String group) {
        super(start);
        this.kind = kind;
        this.server = server;
        this.group = group;
    }

    /** Whether the server does nothing at all for anybody, which is the ordinary outage. */
    public boolean isTotal() {
        return switch (kind) {
            case KILL, FREEZE, ISOLATE, WIPE, RESTORE, POWERCUT -> true;
            default -> false;
        };
    }
}
