package io.pharos.spring.autoconfigure;

import io.pharos.admin.AdminBuilder;
import io.pharos.admin.PharosAdmin;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.spring.internal.PharosProperties;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.Assert;

/** Applies the properties of a connection to the builders of its client and admin. An empty property counts as not set. */
final class ConnectionSettings {
    private static final int MAX_NAME_CHARS = 100;

    private final PharosProperties properties;
    private final String applicationName;
    private final PemFiles files;
    private final ObjectProvider<SslBundles> bundles;

    ConnectionSettings(
            PharosProperties properties, String applicationName, PemFiles files, ObjectProvider<SslBundles> bundles) {
        this.properties = properties;
        this.applicationName = applicationName;
        this.files = files;
        this.bundles = bundles;
    }

    /** The empty name is the default connection. */
    ClientBuilder client(String connection) {
        ClientBuilder builder = PharosClient.builder(String.join(";", properties.nameServersOf(connection)))
                .namespace(properties.namespaceOf(connection))
                .inheritProperties(properties.inheritProperties().toArray(String[]::new))
                .requestTimeout(properties.requestTimeout());
        String name = text(properties.clientName());
        if (!name.isEmpty()) {
            builder.name(name);
        } else if (!applicationName.isEmpty()) {
            String allowed = applicationName.replaceAll("[^\\w.:-]", "-");
            builder.name(allowed.substring(0, Math.min(allowed.length(), MAX_NAME_CHARS)));
        }
        credentials(connection, builder::credentials);
        tls(connection).ifPresent(builder::tls);
        return builder;
    }

    AdminBuilder admin(String connection) {
        AdminBuilder builder = PharosAdmin.builder(String.join(";", properties.nameServersOf(connection)))
                .requestTimeout(properties.requestTimeout());
        credentials(connection, builder::credentials);
        tls(connection).ifPresent(builder::tls);
        return builder;
    }

    private static String prefix(String connection) {
        return connection.isEmpty() ? "pharos." : "pharos.connections." + connection + ".";
    }

    private void credentials(String connection, BiConsumer<String, String> target) {
        PharosProperties.Connection named = properties.connections().get(connection);
        String accessKey = text(named == null ? properties.accessKey() : named.accessKey());
        String secretKey = text(named == null ? properties.secretKey() : named.secretKey());
        String prefix = prefix(connection);
        Assert.state(
                accessKey.isEmpty() == secretKey.isEmpty(),
                "only one of " + prefix + "access-key and " + prefix + "secret-key is set; set both or neither");
        if (!accessKey.isEmpty()) {
            target.accept(accessKey, secretKey);
        } else if (named != null && named.nameServer().isEmpty()) {
            credentials("", target);
        }
    }

    private Optional<TlsClientConfig> tls(String connection) {
        PharosProperties.Connection named = properties.connections().get(connection);
        String bundle = text(named == null ? properties.sslBundle() : named.sslBundle());
        boolean isDefaultCluster = named == null || named.nameServer().isEmpty();
        Optional<TlsClientConfig> tls = named == null ? pemFiles() : isDefaultCluster ? tls("") : Optional.empty();
        if (!bundle.isEmpty()) {
            Assert.state(
                    named != null || tls.isEmpty(), "pharos.ssl-bundle and pharos.tls-ca are both set; remove one");
            tls = Optional.of(bundle(prefix(connection) + "ssl-bundle", bundle));
        }
        boolean verifies =
                (isDefaultCluster && properties.tlsVerifyHostName()) || (named != null && named.tlsVerifyHostName());
        Assert.state(
                !verifies || tls.isPresent(),
                "a TLS property is set, but TLS is off; set " + (named == null ? "pharos.tls-ca too, or " : "")
                        + prefix(connection) + "ssl-bundle");
        return verifies ? tls.map(TlsClientConfig::verifyingHostName) : tls;
    }

    private Optional<TlsClientConfig> pemFiles() {
        String authorities = text(properties.tlsCa());
        String certificate = text(properties.tlsCertificate());
        String key = text(properties.tlsKey());
        Assert.state(
                certificate.isEmpty() == key.isEmpty(),
                "only one of pharos.tls-certificate and pharos.tls-key is set; set both or neither");
        if (authorities.isEmpty()) {
            Assert.state(
                    key.isEmpty(),
                    "pharos.tls-key is set, but pharos.tls-ca is not; set pharos.tls-ca too, or put the key into the SSL"
                            + " bundle");
            return Optional.empty();
        }
        TlsClientConfig tls = TlsClientConfig.trusting(files.resolve("pharos.tls-ca", authorities));
        return Optional.of(
                key.isEmpty()
                        ? tls
                        : tls.withCertificate(
                                files.resolve("pharos.tls-certificate", certificate),
                                files.resolve("pharos.tls-key", key)));
    }

    /** New connections use the bundle's latest content. */
    private TlsClientConfig bundle(String property, String name) {
        String unknown = property + " is [" + name + "], which is no SSL bundle; define it in spring.ssl.bundle";
        SslBundles all = bundles.getIfAvailable();
        if (all == null) {
            throw new IllegalStateException(unknown);
        }
        try {
            SslBundle bundle = all.getBundle(name);
            AtomicReference<SSLContext> context = new AtomicReference<>(bundle.createSslContext());
            all.addBundleUpdateHandler(name, updated -> context.set(updated.createSslContext()));
            return TlsClientConfig.using(
                    context::get,
                    listOf(bundle.getOptions().getEnabledProtocols()),
                    listOf(bundle.getOptions().getCiphers()));
        } catch (NoSuchSslBundleException missing) {
            throw new IllegalStateException(unknown, missing);
        }
    }

    private static List<String> listOf(String @Nullable [] values) {
        return values == null ? List.of() : List.of(values);
    }

    private static String text(@Nullable String value) {
        return Objects.requireNonNullElse(value, "");
    }
}
