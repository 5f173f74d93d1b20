package io.pharos.simulation.history;

import io.pharos.simulation.scenario.Step.Verb;
import java.util.function.Predicate;

/** A fault of one server. */
public final class Outage extends Period {
    public final Verb kind;
    public final String server;

    /** Null for a name server. */
    public final String group;

    /** Whether it was its group's master when the fault began. */
    public final boolean wasMaster;

    /** The broker group at the other end of a cut link; null otherwise. */
    public final String peerGroup;

    Outage(double start, Verb kind, String server, String group, boolean wasMaster, String peerGroup) {
        super(start);
        this.kind = kind;
        this.server = server;
        this.group = group;
        this.wasMaster = wasMaster;
        this.peerGroup = peerGroup;
    }

    /** Whether the server does nothing at all for anybody, which is the ordinary outage. */
    public boolean isTotal() {
        return switch (kind) {
            case KILL, FREEZE, ISOLATE, WIPE, RESTORE, UNPLUG -> true;
            default -> false;
        };
    }

    public boolean isOfDisk() {
        return kind == Verb.FILL || kind == Verb.BREAK;
    }

    /** Whether some connections of a server that runs are cut, slow or reset. */
    public boolean isOfNetwork() {
        return kind == Verb.CUT || kind == Verb.SLOW || kind == Verb.RESET;
    }

    /** Whether it is a fault of one of these broker groups, or of a link to one. */
    public boolean concerns(Predicate<String> groups) {
        return kind != Verb.COPY
                && ((group != null && groups.test(group)) || (peerGroup != null && groups.test(peerGroup)));
    }
}
