package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.remoting.internal.TlsFiles;
import io.pharos.remoting.internal.TlsFiles.KeyAndChain;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The key and the trusted authorities of the Raft port. Changed files apply to the next handshake. Thread-safe. */
final class RaftCertificates {
    private final TlsFiles<Managers> files;

    /** The JDK's managers for one state of the files. */
    record Managers(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

    /** Throws if the files cannot be used. */
    RaftCertificates(Settings config, Clock clock) throws IOException {
        TlsFiles.Source source = new TlsFiles.Source(
                Path.of(config.get(ServerKeys.TLS_CERTIFICATE)),
                Path.of(config.get(ServerKeys.TLS_KEY)),
                config.get(ServerKeys.TLS_PASSWORD).isEmpty() ? null : config.get(ServerKeys.TLS_PASSWORD),
                Path.of(config.get(ServerKeys.TLS_TRUST)));
        try {
            files = new TlsFiles<>(source, clock, (own, trusted) -> build(Objects.requireNonNull(own), trusted));
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IOException(
                    "the TLS files of the Raft port " + source + " cannot be used: " + unusable, unusable);
        }
    }

    Managers current() {
        return files.refresh();
    }

    private static Managers build(KeyAndChain identity, List<X509Certificate> trusted)
            throws IOException, GeneralSecurityException {
        char[] inMemory = "unused".toCharArray();
        KeyStore own = emptyStore();
        own.setKeyEntry("own", identity.key(), inMemory, identity.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, inMemory);

        KeyStore authorities = emptyStore();
        for (X509Certificate authority : trusted) {
            authorities.setCertificateEntry("authority-" + authorities.size(), authority);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        return new Managers((X509ExtendedKeyManager) keys.getKeyManagers()[0], (X509ExtendedTrustManager)
                trust.getTrustManagers()[0]);
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
