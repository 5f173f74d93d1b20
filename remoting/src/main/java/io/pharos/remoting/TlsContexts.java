package io.pharos.remoting;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.remoting.internal.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current TLS context of a server. It is built from files and rebuilt when one of them changes. If the new content
 * is unusable, the old context stays. Thread-safe: it is built on the scheduler and read on event loops.
 */
final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final List<String> MODERN = List.of("TLSv1.3", "TLSv1.2");

    /** The JDK reads this property once, at the first handshake of a server. */
    private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";

    private final AtomicBoolean warned = new AtomicBoolean();
    private final @Nullable TlsConfig config;
    private final Clock clock;
    private volatile @Nullable SslContext current;
    private volatile @Nullable Instant expiry;
    private byte[] tried = new byte[0];
    private @Nullable CompletableFuture<SslContext> selfSigned;

    private TlsContexts(@Nullable TlsConfig config, Clock clock) {
        this.clock = clock;
        this.config = config;
    }

    /**
     * Creates the contexts of a server.
     *
     * @param tasks receives the polling task, which must be cancelled when the server stops
     * @throws IOException if the files are unusable at startup
     */
    static TlsContexts ofServer(
            @Nullable TlsConfig config, Clock clock, Scheduler scheduler, Consumer<Scheduler.Cancellation> tasks)
            throws IOException {
        ignoreServerNames();
        TlsContexts contexts = new TlsContexts(config, clock);
        if (config != null && config.mode() != TlsMode.DISABLED && config.certificate() != null) {
            try {
                contexts.tried = contexts.fingerprint(config);
                KeyAndChain own = KeyAndChain.of(config);
                contexts.current = build(config, own);
                contexts.expiry = own.expiry();
            } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
                throw new IOException("TLS files of " + config + " can't be used: " + unusable, unusable);
            }
            tasks.accept(scheduler.every(POLL, contexts::reloadIfChanged));
        }
        if (config != null && config.mode() == TlsMode.ENFORCING) {
            CompletableFuture<?> unused = contexts.prepare();
        }
        return contexts;
    }

    /**
     * A server has one certificate, so it needs no server name. The JDK would fail the handshake for a name with an
     * underscore, or for the list of endpoints that the Go SDK sends.
     */
    private static void ignoreServerNames() {
        String disabled = System.getProperty(DISABLED_EXTENSIONS, "");
        if (!disabled.contains("server_name")) {
            System.setProperty(DISABLED_EXTENSIONS, disabled.isEmpty() ? "server_name" : disabled + ",server_name");
        }
    }

    /** Generates the self-signed certificate in the background, if one is needed. */
    CompletableFuture<?> prepare() {
        boolean needed = config != null && config.mode() != TlsMode.DISABLED && current == null;
        return needed ? selfSigned() : CompletableFuture.completedFuture(null);
    }

    /** The context of a client; always the JDK's TLS, as Apache RocketMQ's clients. */
    static Supplier<SslContext> ofClient(TlsClientConfig config) throws IOException {
        Supplier<SSLContext> own = config.context();
        if (own == null) {
            SslContext fromFiles = fromFiles(config);
            return () -> fromFiles;
        }
        return () -> new JdkSslContext(
                own.get(),
                true,
                config.ciphers().isEmpty() ? null : config.ciphers(),
                IdentityCipherSuiteFilter.INSTANCE,
                (ApplicationProtocolConfig) null,
                ClientAuth.NONE,
                (config.protocols().isEmpty() ? MODERN : config.protocols()).toArray(String[]::new),
                false);
    }

    private static SslContext fromFiles(TlsClientConfig config) throws IOException {
        try {

            SslContextBuilder builder = SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .protocols(config.protocols().isEmpty() ? MODERN : config.protocols());
            if (!config.ciphers().isEmpty()) {
                builder.ciphers(config.ciphers());
            }
            Path trust = config.trust();
            if (!config.authServer()) {
                builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
            } else if (trust != null) {
                builder.trustManager(PemFiles.certificates(Files.readAllBytes(trust)));
            }
            if (config.certificate() != null || config.key() != null) {
                KeyAndChain own = KeyAndChain.read(config.certificate(), config.key(), config.keyPassword());
                builder.keyManager(own.key(), own.chain());
            }
            return builder.build();
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            throw new IOException("TLS files of " + config + " can't be used: " + unusable, unusable);
        }
    }

    /** The context for the next connection. A self-signed one is generated now, unless it was prepared. */
    CompletableFuture<SslContext> current() {
        SslContext configured = current;
        if (configured != null) {
            return CompletableFuture.completedFuture(configured);
        }
        if (!warned.getAndSet(true)) {
            LOG.warn(
                    "serving TLS with a self-signed certificate that clients cannot verify remedy=[set tls.server.certPath and tls.server.keyPath]");
        }
        return selfSigned();
    }

    private synchronized CompletableFuture<SslContext> selfSigned() {
        if (selfSigned == null) {
            selfSigned = CompletableFuture.supplyAsync(
                    this::buildSelfSigned, task -> new Thread(task, "tls-certificate").start());
        }
        return selfSigned;
    }

    private SslContext buildSelfSigned() {
        TlsConfig tls = Objects.requireNonNull(config, "TLS is disabled");
        try {
            SelfSignedCertificate own =
                    SelfSignedCertificate.generate(tls.ciphers().stream().anyMatch(cipher -> cipher.contains("RSA")));
            return build(tls, new KeyAndChain(own.key(), List.of(own.certificate())));
        } catch (GeneralSecurityException | IOException failure) {
            throw new CompletionException(failure);
        }
    }

    private synchronized void reloadIfChanged() {
        if (config == null) {
            return;
        }
        try {
            byte[] now = fingerprint(config);
            if (Arrays.equals(now, tried)) {
                return;
            }
            tried = now;
            KeyAndChain own = KeyAndChain.of(config);
            if (own.expiry().toEpochMilli() < clock.wallMillis()) {
                throw new CertificateExpiredException("it has expired at " + own.expiry());
            }
            SslContext fresh = build(config, own);
            expiry = own.expiry();
            SslContext old = current;
            current = fresh;
            ReferenceCountUtil.release(old);
            LOG.info("TLS certificate reloaded certificate=[{}]", config.certificate());
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            LOG.warn(
                    "TLS files changed but can't be used, the old ones stay certificate=[{}] reason=[{}]",
                    config.certificate(),
                    String.valueOf(unusable));
        }
    }

    /** When the configured certificate that is in use ends; empty without one. */
    Optional<Instant> expiry() {
        return Optional.ofNullable(expiry);
    }

    private static SslContext build(TlsConfig config, KeyAndChain own) throws IOException, GeneralSecurityException {
        SslContextBuilder builder = SslContextBuilder.forServer(own.key(), own.chain())
                .sslProvider(SslProvider.JDK)
                .protocols(config.protocols().isEmpty() ? MODERN : config.protocols())
                .clientAuth(ClientAuth.valueOf(config.clientAuth().name()));
        if (!config.ciphers().isEmpty()) {
            builder.ciphers(config.ciphers());
        }
        Path trust = config.trust();
        if (trust != null) {
            builder.trustManager(PemFiles.certificates(Files.readAllBytes(trust)));
        } else if (config.clientAuth() != TlsClientAuth.NONE) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        }
        return builder.build();
    }

    private byte[] fingerprint(TlsConfig files) throws IOException, GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        for (Path file : Arrays.asList(files.certificate(), files.key(), files.trust())) {
            if (file != null) {
                byte[] content = Files.readAllBytes(file);
                digest.update((byte) content.length);
                digest.update(content);
            }
        }
        return digest.digest();
    }

    /** The private key and certificate chain of one side. */
    private record KeyAndChain(PrivateKey key, List<X509Certificate> chain) {
        static KeyAndChain of(TlsConfig config) throws IOException, GeneralSecurityException {
            return read(config.certificate(), config.key(), config.keyPassword());
        }

        Instant expiry() {
            return chain.get(0).getNotAfter().toInstant();
        }

        static KeyAndChain read(@Nullable Path certificateFile, @Nullable Path keyFile, @Nullable String password)
                throws IOException, GeneralSecurityException {
            if (certificateFile == null || keyFile == null) {
                throw new IOException("a certificate needs a key; both files must be named");
            }
            X509Certificate[] chain = PemFiles.certificates(Files.readAllBytes(certificateFile));
            PrivateKey key = PemFiles.privateKey(Files.readAllBytes(keyFile), password);
            PemFiles.requirePair(chain[0], key);
            return new KeyAndChain(key, List.of(chain));
        }
    }
}
