package io.pharos.console;

import static java.util.Objects.requireNonNull;

import io.pharos.base.Clock;
import io.pharos.remoting.internal.TlsFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Gives each new connection the certificate that its PEM files have at that time. Thread-safe. */
final class Https extends SslContextFactory.Server {
    private final TlsFiles<SSLContext> files;

    /** Throws with the cause if the files cannot be used. */
    Https(TlsFiles.Source source, Clock clock) throws IOException {
        try {
            files = new TlsFiles<>(source, clock, (own, authorities) -> contextOf(requireNonNull(own)));
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IOException(
                    "the certificate for HTTPS cannot be used: "
                            + (unusable instanceof GeneralSecurityException ? unusable.getMessage() : unusable)
                            + "; give a certificate and its key as PEM files",
                    unusable);
        }
        setSslContext(files.current());
    }

    private static SSLContext contextOf(TlsFiles.KeyAndChain own) throws IOException, GeneralSecurityException {
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("console", own.key(), noPassword, own.chain().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, noPassword);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    @Override
    public SSLEngine newSSLEngine(String host, int port) {
        SSLEngine engine = files.refresh().createSSLEngine(host, port);
        customize(engine);
        return engine;
    }
}
