package io.pharos.controller.internal;

import io.pharos.remoting.internal.PemFiles;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The key and the trusted authorities of the Raft port. Changed files apply to the next handshake. Thread-safe. */
final class RaftCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(RaftCertificates.class);

    private final List<Path> files;
    private final @Nullable String password;
    private List<ByteBuffer> tried;
    private Managers current;

    /** The JDK's managers for one state of the files. */
    record Managers(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

    /** Throws if the files cannot be used. */
    RaftCertificates(Settings config) throws IOException {
        files = Stream.of(ServerKeys.TLS_CERTIFICATE, ServerKeys.TLS_KEY, ServerKeys.TLS_TRUST)
                .map(key -> Path.of(config.get(key)))
                .toList();
        password = config.get(ServerKeys.TLS_PASSWORD).isEmpty() ? null : config.get(ServerKeys.TLS_PASSWORD);
        try {
            tried = read(files);
            current = load(tried, password);
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IOException("the TLS files of the Raft port " + files + " cannot be used: " + unusable, unusable);
        }
    }

    synchronized Managers current() {
        try {
            List<ByteBuffer> contents = read(files);
            if (!contents.equals(tried)) {
                tried = contents;
                current = load(contents, password);
                LOG.info("TLS files of the Raft port reloaded files=[{}]", files);
            }
        } catch (GeneralSecurityException | IOException unusable) {
            LOG.warn(
                    "TLS files of the Raft port cannot be used, the old ones stay reason=[{}]",
                    String.valueOf(unusable));
        }
        return current;
    }

    private static List<ByteBuffer> read(List<Path> files) {
        List<ByteBuffer> contents = new ArrayList<>();
        for (Path file : files) {
            try {
                contents.add(ByteBuffer.wrap(Files.readAllBytes(file)));
            } catch (IOException unreadable) {
                // An empty content fails to load once, instead of logging at each handshake.
                contents.add(ByteBuffer.allocate(0));
            }
        }
        return contents;
    }

    private static Managers load(List<ByteBuffer> contents, @Nullable String password)
            throws IOException, GeneralSecurityException {
        if (!contents.stream().allMatch(ByteBuffer::hasRemaining)) {
            throw new IOException("a file is missing, unreadable or empty");
        }
        X509Certificate[] chain = PemFiles.certificates(contents.get(0).array());
        PrivateKey key = PemFiles.privateKey(contents.get(1).array(), password);
        PemFiles.requirePair(chain[0], key);
        char[] inMemory = "unused".toCharArray();
        KeyStore own = emptyStore();
        own.setKeyEntry("own", key, inMemory, chain);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, inMemory);

        KeyStore authorities = emptyStore();
        for (X509Certificate authority : PemFiles.certificates(contents.get(2).array())) {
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
