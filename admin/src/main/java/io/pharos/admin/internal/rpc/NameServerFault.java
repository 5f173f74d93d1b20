package io.pharos.admin.internal.rpc;

/** How a name server's address has failed. */
public enum NameServerFault {
    /** It speaks the protocol, but does not know a name server's requests. */
    OTHER_SERVER,
    /** It has accepted the connection, and closed it without a response. */
    CLOSED,
    NO_CONNECTION
}
