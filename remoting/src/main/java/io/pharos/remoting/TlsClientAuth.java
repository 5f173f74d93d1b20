package io.pharos.remoting;

/** Whether a server requests a certificate from its TLS peers. */
public enum TlsClientAuth {
    /** It requests none. */
    NONE,
    /** It requests one, but also serves peers without one. */
    OPTIONAL,
    /** A peer without a certificate is closed. */
    REQUIRE
}
