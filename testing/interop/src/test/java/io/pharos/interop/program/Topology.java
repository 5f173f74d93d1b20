package io.pharos.interop.program;

/** The brokers that a batch of programs starts with. */
enum Topology {
    ONE_GROUP,
    /** gRPC clients connect to each master. */
    TWO_GROUPS,
    /** gRPC clients reach both groups in PROXY mode, through a TCP balancer. */
    TWO_GROUPS_BEHIND_BALANCER,
    /** Two replicas under a controller, behind a balancer. */
    ELECTED;

    int groups() {
        return this == TWO_GROUPS || this == TWO_GROUPS_BEHIND_BALANCER ? 2 : 1;
    }

    boolean hasBalancer() {
        return this == TWO_GROUPS_BEHIND_BALANCER || this == ELECTED;
    }
}
