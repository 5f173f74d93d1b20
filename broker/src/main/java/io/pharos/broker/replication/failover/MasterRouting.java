package io.pharos.broker.replication.failover;

/**
 * What a replica does with requests that are meant for the master.
 *
 * @param detail the master's address for {@link Kind#RELAY}; otherwise the reason of a refusal
 */
public record MasterRouting(Kind kind, String detail) {
    static final MasterRouting LOCAL = new MasterRouting(Kind.LOCAL, "");
    static final MasterRouting HOLD =
            new MasterRouting(Kind.HOLD, "the group is changing its master; send the request again");

    /** The ways. */
    public enum Kind {
        LOCAL,
        /** Wait briefly for another route. */
        HOLD,
        RELAY,
        REFUSE
    }
}
