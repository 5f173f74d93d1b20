package io.pharos.remoting;

/** Why a connection ended. */
public enum CloseCause {
    /** The peer closed it. */
    PEER,
    /** This process closed it. */
    LOCAL,
    /** Nothing was read or written for the idle time. */
    IDLE,
    /** The peer did not read the data queued for it. */
    SLOW,
    /** The network or TLS failed. */
    ERROR,
    /** The operating system timed the connection out, because the peer's host or the route to it is gone. */
    LOST,
    /** The peer sent a malformed frame. */
    MALFORMED
}
