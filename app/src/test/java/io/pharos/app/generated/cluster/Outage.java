package io.pharos.app.generated.cluster;

/** The server that is down for a whole program. */
public enum Outage {
    NONE,
    /** One more name server is in the list of every broker, client and tool. */
    NAME_SERVER,
    /** Group a has one more replica, which has stopped. */
    SLAVE,
    /** Group b stops in the program's first steps, and returns only in the final ones. */
    GROUP;

    /** Half of the seeds have an outage, and the fixed seeds of a topology have each kind. */
    public static Outage of(Topology topology, long seed) {
        return switch (Math.floorMod(seed, 4)) {
            case 1 -> NAME_SERVER;
            case 2 ->
                switch (topology) {
                    case SINGLE, ELECTED -> SLAVE;
                    case TWO_GROUPS -> GROUP;
                    case TWO_REGIONS -> NONE;
                };
            default -> NONE;
        };
    }
}
