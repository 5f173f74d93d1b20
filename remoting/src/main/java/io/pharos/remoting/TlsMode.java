package io.pharos.remoting;

/** What a server does with TLS and plain peers on its one port. Source: Apache RocketMQ's {@code tls.server.mode}. */
public enum TlsMode {
    /** Plain peers only; a TLS peer is closed. */
    DISABLED,
    /** Both plaintext and TLS peers. */
    PERMISSIVE,
    /** TLS peers only; a plain peer is closed. */
    ENFORCING
}
