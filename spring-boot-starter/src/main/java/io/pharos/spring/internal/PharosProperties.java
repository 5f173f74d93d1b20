package io.pharos.spring.internal;

import io.pharos.client.message.Compression;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of the starter. An unknown one fails the startup, because a misspelled key could turn off TLS.
 *
 * @param nameServer Addresses of the name servers as host:port, separated by semicolons or commas.
 * @param clientName Start of the client ids that operators see. Defaults to spring.application.name.
 * @param namespace Prefix of all topics and groups.
 * @param accessKey User that signs each request.
 * @param secretKey Secret of that user.
 * @param tlsCa PEM file with the trusted certificate authorities, as a path or a classpath: location. Turns on TLS.
 * @param tlsCertificate PEM file with the client's certificate, for mutual TLS.
 * @param tlsKey PEM file with the client's private key, for mutual TLS.
 * @param sslBundle Name of an SSL bundle, instead of the PEM files. Turns on TLS.
 * @param tlsVerifyHostName Whether a server's certificate must name its host.
 * @param requestTimeout Timeout of one request or connection attempt.
 * @param useJackson2 Whether payloads are converted with Jackson 2, although Jackson 3 is present.
 * @param failFast Whether the startup fails if the cluster is down. Otherwise listeners start once it is up.
 * @param observationEnabled Whether sends and listener calls are observed. Defaults to true with Micrometer Tracing.
 * @param inheritProperties Message properties, such as the mark of a lane, that a listener passes on to the messages that it sends.
 * @param connections Further connections by name, to other clusters or with other credentials.
 */
@ConfigurationProperties(prefix = "pharos", ignoreUnknownFields = false)
public record PharosProperties(
        @DefaultValue("127.0.0.1:9876") List<String> nameServer,
        @Nullable String clientName,
        @Nullable String namespace,
        @Nullable String accessKey,
        @Nullable String secretKey,
        @Nullable String tlsCa,
        @Nullable String tlsCertificate,
        @Nullable String tlsKey,
        @Nullable String sslBundle,
        @DefaultValue("false") boolean tlsVerifyHostName,
        @DefaultValue("3s") Duration requestTimeout,
        @DefaultValue("false") boolean useJackson2,
        @DefaultValue("true") boolean failFast,
        @Nullable Boolean observationEnabled,
        @DefaultValue List<String> inheritProperties,
        @DefaultValue Map<String, Connection> connections,
        @DefaultValue Admin admin,
        @DefaultValue Producer producer,
        @DefaultValue Listener listener,
        @DefaultValue Health health) {

    /**
     * A further connection. Without a name server, it goes to the default cluster, and what it leaves out is taken from the
     * default connection. With one, it takes nothing from there, so that no secret reaches another cluster.
     */
    public record Connection(
            @DefaultValue List<String> nameServer,
            @Nullable String namespace,
            @Nullable String accessKey,
            @Nullable String secretKey,
            @Nullable String sslBundle,
            @DefaultValue("false") boolean tlsVerifyHostName) {
        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "Connection[nameServer=" + nameServer + "]";
        }
    }

    /**
     * The settings of declared topics and groups.
     *
     * @param autoCreate Whether declared topics and groups are created at startup.
     */
    public record Admin(@DefaultValue("true") boolean autoCreate) {}

    /**
     * The settings of the producer.
     *
     * @param group Producer group. Transactions need one that only this application uses.
     * @param sendTimeout Deadline of a send with all its attempts.
     * @param bufferSize Heap for unacknowledged messages. Sends block while it is full.
     * @param maxMessageSize Largest body, before compression.
     * @param compression Compression of bodies of 4 KiB or more, and of the batches of a batch topic.
     * @param autoCreateTopics Whether a send creates a missing topic.
     * @param transactionTopics Topics of transactional messages, whose checks the application receives from its start.
     * @param transactionTable Table in the application's database that answers transaction checks. Created if it is missing.
     * @param transactionRetention How long that table keeps a row.
     */
    public record Producer(
            @Nullable String group,
            @DefaultValue("10s") Duration sendTimeout,
            @DefaultValue("32MB") DataSize bufferSize,
            @DefaultValue("4MB") DataSize maxMessageSize,
            @Nullable Compression compression,
            @DefaultValue("true") boolean autoCreateTopics,
            @DefaultValue List<String> transactionTopics,
            @Nullable String transactionTable,
            @DefaultValue("7d") Duration transactionRetention) {}

    /**
     * The defaults of all listeners.
     *
     * @param autoStartup Whether listeners start with the application.
     * @param concurrency Threads of each listener.
     * @param maxRetries Retries before a message becomes a dead letter. If it is not set, the group's limit applies,
     *     and ordered and broadcast listeners do not count those during an outage of the database.
     * @param maxBatchSize Maximum number of messages in a call of a batch listener. Pop delivers at most 32.
     * @param startFrom Where a new group starts. Defaults to earliest, and to latest for broadcast listeners.
     * @param missingTopicsFatal Whether a missing topic fails the startup.
     * @param prefetchSize Heap of each listener for fetched messages.
     * @param retryDelay Delay of the retries of all kinds of listener. It replaces the three other retry delays.
     * @param maxRetryDelay Makes the retry delay double with each retry, up to this duration.
     * @param deadLetterOn Exceptions that make a message a dead letter without a retry.
     * @param errorHandler Name of the ListenerErrorHandler bean of listeners that name none.
     * @param timeout Time for a call and its acknowledgment. By default unlimited, and 15 minutes for manual acknowledgment.
     * @param retryDelayLevel Fixed delay level of retries through the broker. By default, the group's backoff applies, or the
     *     delay grows from 10 s to 2 h.
     * @param localRetryDelay Delay of the retries of ordered and broadcast listeners that do not pop.
     * @param popRetryDelay Delay of a pop listener's first retry. It doubles with each retry, up to 2 h.
     * @param popInvisibleTime Time after which the popped messages of a failed instance are delivered again.
     * @param closeTimeout How long a stop waits for running calls before it interrupts them.
     */
    public record Listener(
            @DefaultValue("true") boolean autoStartup,
            @DefaultValue("16") int concurrency,
            @Nullable Integer maxRetries,
            @DefaultValue("32") int maxBatchSize,
            @Nullable Start startFrom,
            @DefaultValue("false") boolean missingTopicsFatal,
            @DefaultValue("32MB") DataSize prefetchSize,
            @Nullable Duration retryDelay,
            @Nullable Duration maxRetryDelay,
            @DefaultValue List<Class<?>> deadLetterOn,
            @Nullable String errorHandler,
            @Nullable Duration timeout,
            @Nullable Integer retryDelayLevel,
            @DefaultValue("1s") Duration localRetryDelay,
            @DefaultValue("10s") Duration popRetryDelay,
            @DefaultValue("1m") Duration popInvisibleTime,
            @DefaultValue("20s") Duration closeTimeout) {}

    /**
     * The settings of the health indicator.
     *
     * @param topics Topics to check besides those of running listeners, such as those that the application sends to.
     */
    public record Health(@DefaultValue List<String> topics) {}

    /** Where a group without offsets starts. */
    public enum Start {
        EARLIEST,
        LATEST
    }

    /** The name servers of a connection. The empty name is the default connection. */
    public List<String> nameServersOf(String connection) {
        Connection named = connections.get(connection);
        return named == null || named.nameServer().isEmpty() ? nameServer : named.nameServer();
    }

    /** The namespace of a connection; empty for none. */
    public String namespaceOf(String connection) {
        Connection named = connections.get(connection);
        boolean inherits = named != null && (named.nameServer().isEmpty() && named.namespace() == null);
        return Objects.requireNonNullElse(named == null || inherits ? namespace : named.namespace(), "");
    }

    /** The size in bytes, limited to the range that the client accepts. */
    public static int bytes(DataSize size) {
        return (int) Math.max(0, Math.min(size.toBytes(), Integer.MAX_VALUE));
    }

    /** Leaves out the secret. */
    @Override
    public String toString() {
        return "PharosProperties[nameServer=" + nameServer + "]";
    }
}
