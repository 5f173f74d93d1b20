package io.pharos.app.cli;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.TlsClientConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how to reach a cluster. */
final class ConnectionOptions {
    private static final String VARIABLE = "NAMESRV_ADDR";
    private static final String DEFAULT_ADDRESS = "127.0.0.1:9876";

    @Option(
            names = {"-n", "--namesrvAddr"},
            paramLabel = "ADDRESSES",
            order = 100,
            description = "Name servers: HOST:PORT, separated by ';' or ','. Default: NAMESRV_ADDR, or 127.0.0.1:9876.")
    private @Nullable String nameServers;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            order = 102,
            description = "Timeout of each request. Default: 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            order = 103,
            description = "Signs requests with the single credential in this file (credentialsFile format).")
    private @Nullable Path credentials;

    @Option(names = "--tls", order = 104, description = "Uses TLS. Implied by the other --tls options.")
    private boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            order = 105,
            description = "Trusted authorities (PEM). Default: the JDK's.")
    private @Nullable Path authorities;

    @Option(names = "--tls-cert", paramLabel = "FILE", order = 106, description = "Client certificate chain (PEM).")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            order = 107,
            description = "Client key (PEM). PHAROS_TLS_KEY_PASSWORD decrypts it.")
    private @Nullable Path key;

    @Option(names = "--tls-insecure", order = 108, description = "Does not verify server certificates.")
    private boolean insecure;

    @Option(
            names = "--tls-verify-host",
            order = 109,
            description = "Requires that a server's certificate names the host that was called.")
    private boolean verifyHost;

    AdminConfig resolve(Map<String, String> variables) {
        return credentials == null
                ? new AdminConfig(addresses(variables), timeout, tls(variables), null)
                : new AdminConfig(
                        addresses(variables),
                        new SigningFile(credentials, Clock.system())::current,
                        timeout,
                        tls(variables));
    }

    private List<String> addresses(Map<String, String> variables) {
        String inherited = variables.getOrDefault(VARIABLE, "");
        String list = requireNonNullElse(nameServers, inherited.isBlank() ? DEFAULT_ADDRESS : inherited);
        List<String> addresses = Stream.of(list.split("[;,]", -1))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList();
        if (addresses.isEmpty() || addresses.stream().anyMatch(address -> Names.addressProblem(address) != null)) {
            throw AdminException.invalid((nameServers == null ? VARIABLE : "-n") + " [" + Quoted.bounded(list)
                    + "] must be HOST:PORT of one name server, or of several separated by ';'");
        }
        return addresses;
    }

    private @Nullable TlsClientConfig tls(Map<String, String> variables) {
        if ((certificate == null) != (key == null)) {
            throw AdminException.invalid("--tls-cert and --tls-key must be given together");
        }
        if (insecure && authorities != null) {
            throw AdminException.invalid("--tls-insecure and --tls-ca exclude each other");
        }
        if (insecure && verifyHost) {
            throw AdminException.invalid("--tls-insecure and --tls-verify-host exclude each other");
        }
        if (!tls && !insecure && !verifyHost && authorities == null && certificate == null) {
            return null;
        }
        return new TlsClientConfig(
                !insecure,
                authorities,
                certificate,
                key,
                variables.get("PHAROS_TLS_KEY_PASSWORD"),
                List.of(),
                List.of(),
                verifyHost);
    }
}
