package io.pharos.broker.replication.failover;

/**
 * What a replica does with requests that are meant for the master.
 *
 * @param detail the master's address for {@link Kind#RELAY}; otherwise the reason of a refusal
 */
public record Route(Kind kind, String detail) {
    static final Route LOCAL = new Route(Kind.LOCAL, "");
    static final Route HOLD = new Route(Kind.HOLD, "the group is changing its master; send the request again");

    /** The ways. */
    public enum Kind {
        LOCAL,
        /** Wait briefly for another route. */
        HOLD,
        RELAY,
        REFUSE
    }
}
