package io.pharos.spring.autoconfigure;

import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.producer.ProducerBuilder;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.spring.internal.PharosProperties;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** Applies the properties to the client's builders. An empty property counts as not set. */
final class Builders {
    private static final int MAX_NAME_CHARS = 100;

    private Builders() {}

    static ClientBuilder client(PharosProperties properties, String applicationName, PemFiles files) {
        ClientBuilder builder = PharosClient.builder(String.join(";", properties.nameServer()))
                .namespace(text(properties.namespace()))
                .requestTimeout(properties.requestTimeout());
        String name = text(properties.clientName());
        if (!name.isEmpty()) {
            builder.name(name);
        } else if (!applicationName.isEmpty()) {
            String allowed = applicationName.replaceAll("[^\\w.:-]", "-");
            builder.name(allowed.substring(0, Math.min(allowed.length(), MAX_NAME_CHARS)));
        }
        String accessKey = text(properties.accessKey());
        String secretKey = text(properties.secretKey());
        Assert.state(
                accessKey.isEmpty() == secretKey.isEmpty(),
                "only one of pharos.access-key and pharos.secret-key is set; set both or neither");
        if (!accessKey.isEmpty()) {
            builder.credentials(accessKey, secretKey);
        }
        applyTls(builder, properties, files);
        return builder;
    }

    private static void applyTls(ClientBuilder builder, PharosProperties properties, PemFiles files) {
        String authorities = text(properties.tlsCa());
        String certificate = text(properties.tlsCertificate());
        String key = text(properties.tlsKey());
        Assert.state(
                certificate.isEmpty() == key.isEmpty(),
                "only one of pharos.tls-certificate and pharos.tls-key is set; set both or neither");
        if (authorities.isEmpty()) {
            Assert.state(
                    key.isEmpty() && !properties.tlsVerifyHostName(),
                    "a TLS property is set, but TLS is off; set pharos.tls-ca too");
            return;
        }
        TlsClientConfig tls = TlsClientConfig.trusting(files.resolve("pharos.tls-ca", authorities));
        if (!key.isEmpty()) {
            tls = tls.withCertificate(
                    files.resolve("pharos.tls-certificate", certificate), files.resolve("pharos.tls-key", key));
        }
        builder.tls(properties.tlsVerifyHostName() ? tls.verifyingHostName() : tls);
    }

    static ProducerBuilder producer(
            PharosClient client, PharosProperties.Producer properties, @Nullable TransactionChecker checker) {
        ProducerBuilder builder = client.producer()
                .sendTimeout(properties.sendTimeout())
                .bufferBytes(PharosProperties.bytes(properties.bufferSize()))
                .maxMessageBytes(PharosProperties.bytes(properties.maxMessageSize()))
                .autoCreateTopics(properties.autoCreateTopics());
        String group = text(properties.group());
        if (!group.isEmpty()) {
            builder.group(group);
        }
        if (properties.compression() != null) {
            builder.compression(properties.compression());
        }
        String[] topics = properties.transactionTopics().toArray(String[]::new);
        if (checker == null) {
            Assert.state(
                    topics.length == 0,
                    "pharos.producer.transaction-topics is set, but no bean is a TransactionChecker; add one");
            return builder;
        }
        Assert.state(
                !group.isEmpty() && topics.length > 0,
                "brokers cannot reach the TransactionChecker bean; set pharos.producer.group to a name that only this"
                        + " application uses, and list the topics in pharos.producer.transaction-topics");
        return builder.transactionChecker(checker, topics);
    }

    private static String text(@Nullable String value) {
        return Objects.requireNonNullElse(value, "");
    }
}
