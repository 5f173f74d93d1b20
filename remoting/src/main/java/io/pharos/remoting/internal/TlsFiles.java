package io.pharos.remoting.internal;

import io.pharos.base.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TLS context that follows its PEM files. The old context stays if the new files are unusable, or while their
 * certificate is not valid. Thread-safe.
 *
 * @param <T> the kind of context
 */
public final class TlsFiles<T> {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

    private final Source source;
    private final Clock clock;
    private final Factory<T> factory;
    private volatile Loaded<T> loaded;
    private List<ByteBuffer> tried;
    private long retryAtMillis = Long.MAX_VALUE;

    /** The files. A null path is not read. */
    public record Source(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String password,
            @Nullable Path trust) {
        @Override
        public String toString() {
            return Arrays.asList(certificate, key, trust).toString();
        }
    }

    /** The private key and certificate chain of one side. */
    public record KeyAndChain(PrivateKey key, List<X509Certificate> chain) {}

    /** Builds a context. {@code own} is null without a certificate, and {@code authorities} is empty without their file. */
    @FunctionalInterface
    public interface Factory<T> {
        T build(@Nullable KeyAndChain own, List<X509Certificate> authorities)
                throws IOException, GeneralSecurityException;
    }

    private record Loaded<T>(
            T context,
            @Nullable X509Certificate certificate,
            @Nullable Instant expiry) {}

    /** Throws if the files cannot be used. */
    public TlsFiles(Source source, Clock clock, Factory<T> factory) throws IOException, GeneralSecurityException {
        this.source = source;
        this.clock = clock;
        this.factory = factory;
        tried = read(source);
        loaded = load(source, tried, factory);
    }

    /** The context of the last usable files. Does not read them. */
    public T current() {
        return loaded.context();
    }

    /** The earliest end of a certificate in the chain, or of all trusted authorities; empty without a certificate. */
    public Optional<Instant> expiry() {
        return Optional.ofNullable(loaded.expiry());
    }

    /** Reads the files, and returns the context for a new connection. Logs each unusable state of the files once. */
    public synchronized T refresh() {
        List<ByteBuffer> previous = tried;
        try {
            tried = read(source);
        } catch (IOException unreadable) {
            tried = List.of();
            if (!previous.isEmpty()) {
                logRefusal(unreadable);
            }
            return current();
        }
        long now = clock.wallMillis();
        if (!tried.equals(previous) || now >= retryAtMillis) {
            reload(now);
        }
        return current();
    }

    private void reload(long nowMillis) {
        retryAtMillis = Long.MAX_VALUE;
        try {
            Loaded<T> fresh = load(source, tried, factory);
            X509Certificate certificate = fresh.certificate();
            // An expired certificate that is already in use must not hold back a change of the authorities.
            if (certificate != null && !certificate.equals(loaded.certificate())) {
                long startMillis = certificate.getNotBefore().toInstant().toEpochMilli();
                if (startMillis > nowMillis) {
                    retryAtMillis = startMillis;
                }
                certificate.checkValidity(Date.from(Instant.ofEpochMilli(nowMillis)));
            }
            loaded = fresh;
            LOG.info("TLS certificate reloaded certificate=[{}] trust=[{}]", source.certificate(), source.trust());
        } catch (GeneralSecurityException | IOException | RuntimeException unusable) {
            logRefusal(unusable);
        }
    }

    private void logRefusal(Exception reason) {
        LOG.warn(
                "TLS files changed but can't be used, the old ones stay certificate=[{}] trust=[{}] reason=[{}]",
                source.certificate(),
                source.trust(),
                String.valueOf(reason));
    }

    /** The contents of the certificate, the key and the authorities, in this order. */
    private static List<ByteBuffer> read(Source source) throws IOException {
        List<ByteBuffer> contents = new ArrayList<>();
        for (Path file : Arrays.asList(source.certificate(), source.key(), source.trust())) {
            contents.add(ByteBuffer.wrap(file == null ? new byte[0] : Files.readAllBytes(file)));
        }
        return contents;
    }

    private static <T> Loaded<T> load(Source source, List<ByteBuffer> contents, Factory<T> factory)
            throws IOException, GeneralSecurityException {
        if (Objects.isNull(source.certificate()) != Objects.isNull(source.key())) {
            throw new IOException("a certificate needs a key; both files must be named");
        }
        List<X509Certificate> authorities = source.trust() == null
                ? List.of()
                : List.of(PemFiles.certificates(contents.get(2).array()));
        if (source.certificate() == null) {
            return new Loaded<>(factory.build(null, authorities), null, null);
        }
        X509Certificate[] chain = PemFiles.certificates(contents.get(0).array());
        PrivateKey key = PemFiles.privateKey(contents.get(1).array(), source.password());
        PemFiles.requirePair(chain[0], key);
        T context = factory.build(new KeyAndChain(key, List.of(chain)), authorities);
        return new Loaded<>(context, chain[0], expiryOf(chain, authorities));
    }

    /** An old authority may stay in the file after a rotation, so only the last one to end counts. */
    private static Instant expiryOf(X509Certificate[] chain, List<X509Certificate> authorities) {
        Comparator<X509Certificate> byEnd = Comparator.comparing(X509Certificate::getNotAfter);
        return Stream.concat(Arrays.stream(chain), authorities.stream().max(byEnd).stream())
                .min(byEnd)
                .orElseThrow()
                .getNotAfter()
                .toInstant();
    }
}
