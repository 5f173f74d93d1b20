package io.pharos.app;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.console.Console;
import io.pharos.console.ConsoleConfig;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The console of {@code pharos standalone}, with its options. It never keeps the servers from running. */
final class StandaloneConsole {
    private static final String LISTEN = "--console-listen";
    private static final String DEFAULT_NAME_SERVER_PORT = ":9876";
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    @Option(
            names = LISTEN,
            paramLabel = "[ADDRESS:]PORT",
            description = "Address of the web console; default " + ConsoleCommand.DEFAULT_LISTEN
                    + ", or a free port if that is taken or --port is not 9876.")
    private @Nullable String listen;

    @Option(
            names = "--console-users",
            paramLabel = "FILE",
            description = "Requires a console login, as any address other than loopback does.")
    private @Nullable Path users;

    @Option(names = "--no-console", description = "Does not serve the web console.")
    private boolean disabled;

    private volatile @Nullable Console console;

    /** Rejects a malformed address before any server starts. */
    void validate(CommandLine line) {
        address(DEFAULT_NAME_SERVER_PORT, line);
    }

    /** The port that the console asks for; 0 for any, or for none. */
    int wantedPort(CommandLine line) {
        return disabled ? 0 : address(DEFAULT_NAME_SERVER_PORT, line).getPort();
    }

    /** Opens the port and returns the URL at once. The HTTP server starts in the background. */
    Optional<String> start(String nameServer, NameServerConfig servers, CommandLine line) {
        if (disabled) {
            return Optional.empty();
        }
        AdminConfig cluster = connection(nameServer, servers);
        try {
            Console bound =
                    bindOrFallBack(cluster, address(cluster.nameServers().get(0), line), line);
            console = bound;
            if (users != null && Files.notExists(users)) {
                line.getErr()
                        .println(
                                "pharos: warning: nobody can log in to the console until you run 'pharos console add-user NAME --users "
                                        + users + "'");
            }
            new Thread(() -> serve(bound, line), "console-start").start();
            return Optional.of(bound.url());
        } catch (IOException failure) {
            warn(line, failure);
            return Optional.empty();
        }
    }

    /** How this process reaches its own name servers, which are separated by semicolons. */
    static AdminConfig connection(String nameServers, NameServerConfig servers) {
        // This process has started the servers, so their certificate proves nothing.
        boolean tlsOnly = String.valueOf(servers.get(ServerKeys.TLS_MODE)).equalsIgnoreCase("enforcing");
        return new AdminConfig(
                List.of(nameServers.split(";", -1)),
                REQUEST_TIMEOUT,
                tlsOnly ? TlsClientConfig.trustingAnybody() : null,
                null);
    }

    void stop() {
        Console started = console;
        if (started != null) {
            started.close();
        }
    }

    private InetSocketAddress address(String nameServer, CommandLine line) {
        // A second instance on other ports leaves 8080 to the first.
        String fallback = nameServer.endsWith(DEFAULT_NAME_SERVER_PORT) ? ConsoleCommand.DEFAULT_LISTEN : "0";
        return ConsoleAddress.parse(LISTEN, listen == null ? fallback : listen, line);
    }

    private Console bindOrFallBack(AdminConfig cluster, InetSocketAddress address, CommandLine line)
            throws IOException {
        try {
            return bind(cluster, address);
        } catch (BindException taken) {
            Console moved = bind(cluster, new InetSocketAddress(address.getAddress(), 0));
            line.getErr()
                    .println("pharos: warning: console port " + address.getPort() + " is not available ("
                            + taken.getMessage() + "); using a free one. Choose a port with " + LISTEN);
            return moved;
        }
    }

    private Console bind(AdminConfig cluster, InetSocketAddress address) throws IOException {
        return Console.bind(
                new ConsoleConfig(cluster, address, users, Set.of(), ConsoleConfig.DEFAULT_PROBE_TIMEOUT),
                Clock.system());
    }

    private static void serve(Console console, CommandLine line) {
        try {
            console.start();
        } catch (RuntimeException failure) {
            warn(line, failure);
            console.close();
        }
    }

    private static void warn(CommandLine line, Exception failure) {
        line.getErr().println("pharos: warning: console not started: " + failure.getMessage());
    }
}
