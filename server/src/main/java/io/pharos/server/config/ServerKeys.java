package io.pharos.server.config;

import static io.pharos.server.config.ConfigKey.choice;
import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.number;
import static io.pharos.server.config.ConfigKey.path;
import static io.pharos.server.config.ConfigKey.secret;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.server.config.ConfigKey.Use;
import java.util.List;

/**
 * The keys that all servers have, with one name and meaning. Source of names and defaults: Apache RocketMQ's
 * {@code NettyServerConfig} and {@code TlsSystemConfig}; the keys after those are specific to Pharos.
 */
public final class ServerKeys {
    private static final long THREADS = 1024;
    private static final long BUFFER = 1 << 30;

    public static final ConfigKey<String> ROCKETMQ_HOME =
            text("rocketmqHome", "", Use.PLACE, "Apache RocketMQ's home directory; accepted but not needed.");
    public static final ConfigKey<String> BLACK_LIST = text(
            "configBlackList",
            "configBlackList",
            Use.PLACE,
            "Keys, separated by semicolons, that a run-time update must not name; by default also the"
                    + " server's file paths.");

    // NettyServerConfig
    public static final ConfigKey<String> BIND_ADDRESS =
            text("bindAddress", "0.0.0.0", Use.PLACE, "Local address to listen on.");
    public static final ConfigKey<Long> LISTEN_PORT = number(
            "listenPort",
            0,
            0,
            65_535,
            Use.START,
            "Port to listen on, by default 9876 for a name server and 10911 for a broker; 0 takes any free one.");
    public static final ConfigKey<Long> SELECTOR_THREADS = number(
            "serverSelectorThreads",
            3,
            1,
            THREADS,
            Use.NONE,
            "The number of event loops follows the processors, see eventLoopThreads.");
    public static final ConfigKey<Long> IDLE_SECONDS = number(
            "serverChannelMaxIdleTimeSeconds",
            120,
            1,
            86_400,
            Use.START,
            "Idle timeout of a connection; also the time allowed for reading queued responses, plus one"
                    + " second per 64 KiB.");
    public static final ConfigKey<Long> SEND_BUFFER =
            number("serverSocketSndBufSize", 0, 0, BUFFER, Use.START, "Bytes; 0 leaves it to the operating system.");
    public static final ConfigKey<Long> RECEIVE_BUFFER =
            number("serverSocketRcvBufSize", 0, 0, BUFFER, Use.START, "Bytes; 0 leaves it to the operating system.");
    public static final ConfigKey<Long> HIGH_WATER_MARK = number(
            "writeBufferHighWaterMark",
            0,
            0,
            BUFFER,
            Use.START,
            "Bytes queued for a peer at which reading from it pauses; both marks must be positive to count.");
    public static final ConfigKey<Long> LOW_WATER_MARK = number(
            "writeBufferLowWaterMark",
            0,
            0,
            BUFFER,
            Use.START,
            "Bytes queued for a peer at which reading from it resumes; both marks must be positive to count.");
    public static final ConfigKey<Long> BACKLOG = number(
            "serverSocketBacklog",
            32_768,
            1,
            1 << 20,
            Use.START,
            "Length of the accept queue, capped by net.core.somaxconn; Apache RocketMQ shows 1024 and"
                    + " ignores the key.");
    public static final ConfigKey<Boolean> GRACEFUL = flag(
            "enableShutdownGracefully",
            false,
            Use.START,
            "Shutdown first responds with GO_AWAY, so that clients move to other servers.");
    public static final ConfigKey<Long> SHUTDOWN_SECONDS = number(
            "shutdownWaitTimeSeconds",
            30,
            0,
            3_600,
            Use.START,
            "Seconds for which a graceful shutdown responds with GO_AWAY.");

    // TlsSystemConfig
    public static final ConfigKey<String> TLS_MODE = choice(
            "tls.server.mode",
            "permissive",
            List.of("disabled", "permissive", "enforcing"),
            Use.PLACE,
            "Accepts plaintext only, both, or TLS only.");
    public static final ConfigKey<String> TLS_FILE = path(
            "tls.config.file",
            "/etc/rocketmq/tls.properties",
            "Properties file with the other TLS settings, read if it is there.");
    public static final ConfigKey<String> TLS_CLIENT_AUTH = choice(
            "tls.server.need.client.auth",
            "none",
            List.of("none", "optional", "require"),
            Use.PLACE,
            "Whether TLS peers are asked for a certificate.");
    public static final ConfigKey<String> TLS_KEY = path("tls.server.keyPath", "", "PEM file with the private key.");
    public static final ConfigKey<String> TLS_PASSWORD =
            secret("tls.server.keyPassword", Use.PLACE, "Password of the private key; never shown.");
    public static final ConfigKey<String> TLS_CERTIFICATE =
            path("tls.server.certPath", "", "PEM file with the certificate chain.");
    public static final ConfigKey<Boolean> TLS_AUTH_CLIENT = flag(
            "tls.server.authClient", false, Use.PLACE, "Certificates of peers are checked against the trusted ones.");
    public static final ConfigKey<String> TLS_TRUST =
            path("tls.server.trustCertPath", "", "PEM file with trusted authorities.");
    public static final ConfigKey<Boolean> TLS_ENABLE = flag(
            "tls.enable",
            false,
            Use.PLACE,
            "Outbound connections use TLS; if unset, they do when tls.server.mode is enforcing.");
    public static final ConfigKey<String> TLS_CLIENT_KEY =
            path("tls.client.keyPath", "", "PEM file with the private key for outbound connections.");
    public static final ConfigKey<String> TLS_CLIENT_PASSWORD =
            secret("tls.client.keyPassword", Use.PLACE, "Password of that private key; never shown.");
    public static final ConfigKey<String> TLS_CLIENT_CERTIFICATE =
            path("tls.client.certPath", "", "PEM file with the certificate chain for outbound connections.");
    public static final ConfigKey<Boolean> TLS_AUTH_SERVER = flag(
            "tls.client.authServer",
            false,
            Use.PLACE,
            "Certificates of other servers are checked against the trusted ones.");
    public static final ConfigKey<String> TLS_CLIENT_TRUST = path(
            "tls.client.trustCertPath",
            "",
            "PEM file with the authorities that other servers are checked against; by default those of the JDK.");
    public static final ConfigKey<Boolean> TLS_VERIFY_HOST_NAME = flag(
            "tls.client.verifyHostName",
            false,
            Use.PLACE,
            "Certificates of other servers must name the host that was called; needs tls.client.authServer.");
    public static final ConfigKey<String> TLS_CIPHERS =
            text("tls.ciphers", "", Use.PLACE, "Cipher suites, separated by commas.");
    public static final ConfigKey<String> TLS_PROTOCOLS =
            text("tls.protocols", "", Use.PLACE, "TLS versions, separated by commas.");

    // Specific to Pharos
    public static final ConfigKey<Boolean> STRICT = flag(
            "strictConfig",
            false,
            Use.START,
            "An unknown key, or a value that would be repaired, fails the startup instead of causing a warning.");
    public static final ConfigKey<Long> EVENT_LOOP_THREADS = number(
            "eventLoopThreads", 0, 0, THREADS, Use.START, "Event loops; 0 means half of the processors, one to four.");
    public static final ConfigKey<Long> MAX_CONNECTIONS =
            number("maxConnections", 0, 0, 10_000_000, Use.START, "Maximum number of connections; 0 means no limit.");
    public static final ConfigKey<Long> MAX_PER_PEER = number(
            "maxConnectionsPerPeer", 0, 0, 10_000_000, Use.START, "Connections from one address; 0 means no limit.");
    public static final ConfigKey<Long> MAX_REQUESTS_PER_PEER = number(
            "maxRequestsPerSecondPerPeer",
            0,
            0,
            10_000_000,
            Use.START,
            "Requests per second from one address, over all its connections; the excess gets SYSTEM_BUSY; 0"
                    + " means no limit.");
    public static final ConfigKey<Long> MAX_BYTES_PER_PEER = number(
            "maxBytesPerSecondPerPeer",
            0,
            0,
            1L << 40,
            Use.START,
            "Bytes per second from one address, over all its connections, above which reads pause; at least"
                    + " 65536, or 0 for no limit.");
    public static final ConfigKey<Long> FRAME_LIMIT = number(
            "frameMaxLength", 16_777_216, 1_024, 1 << 28, Use.START, "Bytes of the largest frame that is accepted.");

    public static final ConfigKey<String> METRICS_ADDRESS = text(
            "metricsAddress",
            "127.0.0.1",
            Use.PLACE,
            "Local address of the HTTP endpoint for metrics and health, which has no authentication.");
    public static final ConfigKey<Long> METRICS_PORT = number(
            "metricsPort",
            0,
            -1,
            65_535,
            Use.START,
            "Port of the HTTP endpoint for metrics and health, by default listenPort + 10000 (- 10000 above 55535);"
                    + " 0 takes any free one, -1 switches it off.");

    public static final ConfigKey<Long> PROBE_AFTER_MILLIS = number(
            "probeAfterMillis",
            5_000,
            0,
            3_600_000,
            Use.START,
            "Idle time after which a name server probes a broker, or a broker a consumer; 0 disables probes.");
    public static final ConfigKey<Long> LOSS_MILLIS = number(
            "lostHostMillis",
            10_000,
            0,
            3_600_000,
            Use.START,
            "TCP keep-alive and user timeout for those connections; at least 2000, or 0 for the operating"
                    + " system's settings.");

    public static final ConfigKey<String> CLIENT_ALLOW = text(
            "clientAllow",
            "*",
            Use.PLACE,
            "Addresses and networks (CIDR), separated by semicolons, allowed on the client plane; * for all.");
    public static final ConfigKey<String> BROKER_ALLOW =
            text("brokerAllow", "*", Use.PLACE, "Addresses and networks allowed on the broker plane; * for all.");
    public static final ConfigKey<String> OPERATOR_ALLOW = text(
            "operatorAllow",
            "127.0.0.0/8;::1",
            Use.PLACE,
            "Addresses and networks allowed on the operator plane; * for all, as in Apache RocketMQ.");
    public static final ConfigKey<String> PROXY_ALLOW = text(
            "proxyAllow",
            "*",
            Use.PLACE,
            "Addresses and networks that may send a PROXY protocol header; * for all, empty for none.");
    public static final ConfigKey<Boolean> CLIENT_SIGNED =
            flag("clientSigned", false, Use.START, "Requests on the client plane must be signed.");
    public static final ConfigKey<Boolean> BROKER_SIGNED =
            flag("brokerSigned", false, Use.START, "Requests on the broker plane must be signed.");
    public static final ConfigKey<Boolean> OPERATOR_SIGNED =
            flag("operatorSigned", false, Use.START, "Requests on the operator plane must be signed.");
    public static final ConfigKey<String> CLIENT_CERTIFICATES = text(
            "clientCertificates",
            "",
            Use.PLACE,
            "TLS certificate names, separated by semicolons; the client plane requires one of them.");
    public static final ConfigKey<String> BROKER_CERTIFICATES =
            text("brokerCertificates", "", Use.PLACE, "TLS certificate names; the broker plane requires one of them.");
    public static final ConfigKey<String> OPERATOR_CERTIFICATES = text(
            "operatorCertificates", "", Use.PLACE, "TLS certificate names; the operator plane requires one of them.");
    public static final ConfigKey<String> CREDENTIALS_FILE = path(
            "credentialsFile",
            "",
            "File of the credentials that requests are signed with; readable by its owner alone.");
    public static final ConfigKey<String> PEER_ACCESS_KEY = text(
            "peerAccessKey",
            "",
            Use.PLACE,
            "Credential that signs this server's traffic to other servers; must be in the credentialsFile of each.");

    public static final ConfigKey<String> SERVER_CREDENTIAL = ConfigKey.secret(
            "innerClientAuthenticationCredentials",
            Use.PLACE,
            "The credential that the servers share, as JSON with accessKey and secretKey; it signs unless peerAccessKey is set.");
    public static final ConfigKey<Boolean> AUTHENTICATION = flag(
            "authenticationEnabled",
            false,
            Use.PLACE,
            "A broker serves only signed requests; a name server lets only a server's credential register, and requires a right for changes.");

    private ServerKeys() {}
}
