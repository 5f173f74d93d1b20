package io.pharos.remoting;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.remoting.internal.PemFiles;
import io.pharos.remoting.internal.TlsFiles;
import io.pharos.remoting.internal.TlsFiles.KeyAndChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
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
    private final @Nullable TlsFiles<SslContext> files;
    private @Nullable CompletableFuture<SslContext> selfSigned;

    private TlsContexts(@Nullable TlsConfig config, @Nullable TlsFiles<SslContext> files) {
        this.files = files;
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
        TlsFiles<SslContext> files = null;
        if (config != null && config.mode() != TlsMode.DISABLED && config.certificate() != null) {
            try {
                files = new TlsFiles<>(
                        new TlsFiles.Source(config.certificate(), config.key(), config.keyPassword(), config.trust()),
                        clock,
                        (own, authorities) -> build(config, Objects.requireNonNull(own), authorities));
            } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
                throw new IOException("TLS files of " + config + " can't be used: " + unusable, unusable);
            }
            tasks.accept(scheduler.every(POLL, files::refresh));
        }
        TlsContexts contexts = new TlsContexts(config, files);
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
        boolean needed = config != null && config.mode() != TlsMode.DISABLED && files == null;
        return needed ? selfSigned() : CompletableFuture.completedFuture(null);
    }

    /** The context of a client; always the JDK's TLS, as Apache RocketMQ's clients. Each call reads the files. */
    static Supplier<SslContext> ofClient(TlsClientConfig config, Clock clock) throws IOException {
        Supplier<SSLContext> own = config.context();
        if (own == null) {
            return fromFiles(config, clock)::refresh;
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

    private static TlsFiles<SslContext> fromFiles(TlsClientConfig config, Clock clock) throws IOException {
        TlsFiles.Source source = new TlsFiles.Source(
                config.certificate(), config.key(), config.keyPassword(), config.authServer() ? config.trust() : null);
        try {
            return new TlsFiles<>(source, clock, (own, authorities) -> buildClient(config, own, authorities));
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            throw new IOException("TLS files of " + config + " can't be used: " + unusable, unusable);
        }
    }

    private static SslContext buildClient(
            TlsClientConfig config, @Nullable KeyAndChain own, List<X509Certificate> authorities) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .protocols(config.protocols().isEmpty() ? MODERN : config.protocols());
        if (!config.ciphers().isEmpty()) {
            builder.ciphers(config.ciphers());
        }
        if (!config.authServer()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else if (!authorities.isEmpty()) {
            builder.trustManager(authorities);
        }
        if (own != null) {
            builder.keyManager(own.key(), own.chain());
        }
        return builder.build();
    }

    /** The context for the next connection. A self-signed one is generated now, unless it was prepared. */
    CompletableFuture<SslContext> current() {
        if (files != null) {
            return CompletableFuture.completedFuture(files.current());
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
            Path trust = tls.trust();
            return build(
                    tls,
                    new KeyAndChain(own.key(), List.of(own.certificate())),
                    trust == null ? List.of() : List.of(PemFiles.certificates(Files.readAllBytes(trust))));
        } catch (GeneralSecurityException | IOException failure) {
            throw new CompletionException(failure);
        }
    }

    /** See {@link TlsFiles#expiry}. */
    Optional<Instant> expiry() {
        return Optional.ofNullable(files).flatMap(TlsFiles::expiry);
    }

    private static SslContext build(TlsConfig config, KeyAndChain own, List<X509Certificate> authorities)
            throws IOException {
        SslContextBuilder builder = SslContextBuilder.forServer(own.key(), own.chain())
                .sslProvider(SslProvider.JDK)
                .protocols(config.protocols().isEmpty() ? MODERN : config.protocols())
                .clientAuth(ClientAuth.valueOf(config.clientAuth().name()));
        if (!config.ciphers().isEmpty()) {
            builder.ciphers(config.ciphers());
        }
        if (!authorities.isEmpty()) {
            builder.trustManager(authorities);
        } else if (config.clientAuth() != TlsClientAuth.NONE) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        }
        return builder.build();
    }
}
