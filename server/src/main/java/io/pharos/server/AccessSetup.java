package io.pharos.server;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.access.AccessRules;
import io.pharos.server.access.Credentials;
import io.pharos.server.access.CredentialsFile;
import io.pharos.server.access.Plane;
import io.pharos.server.access.Planes;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The access control objects that the configuration defines.
 *
 * @param rules the rule of each plane
 * @param credentials supplies the credentials that may currently sign requests; null if none are configured
 * @param peerCredential supplies the credential with which this server signs requests to others; null if it does not
 *     sign
 */
public record AccessSetup(
        AccessRules rules,
        @Nullable Supplier<Credentials> credentials,
        @Nullable Supplier<Credential> peerCredential) {
    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;
    private static final Duration RELOAD_PERIOD = Duration.ofSeconds(2);

    /**
     * Loads the credentials and reloads them periodically.
     *
     * @param planes the planes of the server's requests
     * @param disk runs blocking file reads
     * @throws IOException if the credentials are unusable
     */
    public static AccessSetup of(Settings config, Planes planes, Clock clock, Scheduler disk) throws IOException {
        return of(config, planes, clock, disk, config.get(ServerKeys.BROKER_SIGNED));
    }

    /** Loads the credentials for a server that decides itself whether the broker plane needs signatures. */
    public static AccessSetup of(Settings config, Planes planes, Clock clock, Scheduler disk, boolean brokerSigned)
            throws IOException {
        SecretKeys.Pair shared = sharedCredential(config);
        UnaryOperator<Credentials> complete = known -> shared == null ? known : known.plus(shared.credential());
        Credentials withoutFile = complete.apply(Credentials.NONE);
        Supplier<Credentials> credentials = shared == null ? null : () -> withoutFile;
        if (!config.get(ServerKeys.CREDENTIALS_FILE).isEmpty()) {
            CredentialsFile file = CredentialsFile.open(Path.of(config.get(ServerKeys.CREDENTIALS_FILE)), complete);
            Scheduler.Cancellation unused = disk.every(RELOAD_PERIOD, file::reload);
            credentials = file::current;
        }
        AccessRules rules = new AccessRules(
                config.catalog().server(),
                planes,
                Map.of(
                        Plane.CLIENT,
                        rule(
                                config,
                                "client",
                                ServerKeys.CLIENT_ALLOW,
                                config.get(ServerKeys.CLIENT_SIGNED),
                                ServerKeys.CLIENT_CERTIFICATES),
                        Plane.BROKER,
                        rule(config, "broker", ServerKeys.BROKER_ALLOW, brokerSigned, ServerKeys.BROKER_CERTIFICATES),
                        Plane.OPERATOR,
                        rule(
                                config,
                                "operator",
                                ServerKeys.OPERATOR_ALLOW,
                                config.get(ServerKeys.OPERATOR_SIGNED),
                                ServerKeys.OPERATOR_CERTIFICATES)),
                credentials,
                new LogLimiter(clock, "requests that are not allowed", LOG_PERIOD, LOG_LINES));
        return new AccessSetup(rules, credentials, peerCredential(config, credentials));
    }

    /**
     * Registers the metric of denied requests.
     *
     * @param others the number of requests that other checks have denied
     */
    public void show(ServerMetrics metrics, LongSupplier others) {
        metrics.counter(
                "pharos_requests_not_allowed_total",
                "Requests whose sender may not make them.",
                () -> rules.refusals() + others.getAsLong());
    }

    private static SecretKeys.@Nullable Pair sharedCredential(Settings config) throws IOException {
        try {
            return SecretKeys.read(config, ServerKeys.SERVER_CREDENTIAL, "accessKey", "secretKey");
        } catch (IllegalArgumentException malformed) {
            throw new IOException(ServerKeys.SERVER_CREDENTIAL + ": " + malformed.getMessage(), malformed);
        }
    }

    private static @Nullable Supplier<Credential> peerCredential(
            Settings config, @Nullable Supplier<Credentials> current) throws IOException {
        String accessKey = config.get(ServerKeys.PEER_ACCESS_KEY);
        if (accessKey.isEmpty() || current == null) {
            SecretKeys.Pair shared = sharedCredential(config);
            Credential credential = shared == null ? null : shared.credential();
            return credential == null ? null : () -> credential;
        }
        Credentials.Entry first = current.get().find(accessKey);
        if (first == null) {
            throw new IOException("peerAccessKey=" + accessKey + " is not in the credentialsFile "
                    + config.get(ServerKeys.CREDENTIALS_FILE) + "; add it there");
        }
        // If the credential is later removed from the file, this server still signs with it, and the others reject it.
        return () -> {
            Credentials.Entry now = current.get().find(accessKey);
            return (now == null ? first : now).credential();
        };
    }

    private static AccessRules.Rule rule(
            Settings config, String name, ConfigKey<String> allow, boolean signed, ConfigKey<String> certificates) {
        return new AccessRules.Rule(name, config.addresses(allow), signed, config.names(certificates));
    }
}
