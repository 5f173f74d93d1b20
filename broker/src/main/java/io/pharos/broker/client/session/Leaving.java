package io.pharos.broker.client.session;

/** Why a member left its group. */
public enum Leaving {
    /** The client unregistered. */
    UNREGISTERED,
    /** The client's connection closed. */
    DISCONNECTED,
    /** The client's heartbeats no longer list the group. */
    DROPPED,
    /** The client has sent no heartbeat for too long. */
    EXPIRED,
    /** The client did not respond to a liveness probe. */
    SILENT
}
