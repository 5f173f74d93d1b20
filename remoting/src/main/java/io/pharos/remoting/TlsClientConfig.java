package io.pharos.remoting;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a client. As in Apache RocketMQ, host names are not verified by default, because brokers are
 * known by their addresses. Any certificate from a trusted authority is then accepted. {@link #verifyingHostName()}
 * changes that.
 *
 * @param authServer whether servers must present a trusted certificate. False trusts any server, which protects against
 *     eavesdropping but not against impersonation
 * @param trust PEM file with the authorities of servers' certificates; null for those of the JDK; used with
 *     {@code authServer} alone
 * @param certificate PEM file with the client's own certificate chain; null for none
 * @param key PEM file with its PKCS#8 private key, encrypted or not; null for none
 * @param keyPassword of an encrypted key; null for a plain one
 * @param protocols enabled versions; empty for TLS 1.3 and 1.2
 * @param ciphers enabled cipher suites; empty for the JDK's choice
 * @param verifyHostName whether a server's certificate must name the host or IP address that was called; needs
 *     {@code authServer}
 * @param context provides the trusted authorities and the client's certificate for each new connection, instead of the
 *     files; null to use the files
 */
public record TlsClientConfig(
        boolean authServer,
        @Nullable Path trust,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable String keyPassword,
        List<String> protocols,
        List<String> ciphers,
        boolean verifyHostName,
        @Nullable Supplier<SSLContext> context) {
    /** With PEM files. */
    public TlsClientConfig(
            boolean authServer,
            @Nullable Path trust,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String keyPassword,
            List<String> protocols,
            List<String> ciphers,
            boolean verifyHostName) {
        this(authServer, trust, certificate, key, keyPassword, protocols, ciphers, verifyHostName, null);
    }

    /** Without host name verification. */
    public TlsClientConfig(
            boolean authServer,
            @Nullable Path trust,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String keyPassword,
            List<String> protocols,
            List<String> ciphers) {
        this(authServer, trust, certificate, key, keyPassword, protocols, ciphers, false);
    }

    /**
     * Copies the lists. Throws {@link IllegalArgumentException} for {@code verifyHostName} without {@code authServer}.
     */
    public TlsClientConfig {
        if (verifyHostName && !authServer) {
            throw new IllegalArgumentException(
                    "host name verification needs verified certificates; use TlsClientConfig.trusting");
        }
        if (context != null && (!authServer || trust != null || certificate != null || key != null)) {
            throw new IllegalArgumentException(
                    "an SSLContext has its own certificates; use either TlsClientConfig.using or PEM files");
        }
        protocols = List.copyOf(protocols);
        ciphers = List.copyOf(ciphers);
    }

    /** Trusts any server. */
    public static TlsClientConfig trustingAnybody() {
        return new TlsClientConfig(false, null, null, null, null, List.of(), List.of());
    }

    /** Trusts servers whose certificate an authority of the file has signed. */
    public static TlsClientConfig trusting(Path authorities) {
        return new TlsClientConfig(true, authorities, null, null, null, List.of(), List.of());
    }

    /**
     * Uses the application's key stores. Each new connection calls the supplier, which must not block.
     *
     * @param protocols enabled versions; empty for TLS 1.3 and 1.2
     * @param ciphers enabled cipher suites; empty for the default ones
     */
    public static TlsClientConfig using(Supplier<SSLContext> context, List<String> protocols, List<String> ciphers) {
        return new TlsClientConfig(true, null, null, null, null, protocols, ciphers, false, context);
    }

    /** Returns a copy with a client certificate, whose key is not encrypted. */
    public TlsClientConfig withCertificate(Path ownCertificate, Path ownKey) {
        return new TlsClientConfig(
                authServer, trust, ownCertificate, ownKey, null, protocols, ciphers, verifyHostName, context);
    }

    /** Returns a copy in which a server's certificate must name the host or IP address that was called, as in HTTPS. */
    public TlsClientConfig verifyingHostName() {
        return new TlsClientConfig(authServer, trust, certificate, key, keyPassword, protocols, ciphers, true, context);
    }

    @Override
    public String toString() {
        return "TlsClientConfig[authServer=" + authServer + ", trust=" + trust + ", certificate=" + certificate
                + ", key=" + key + "]";
    }
}
