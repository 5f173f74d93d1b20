package io.pharos.console.internal;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.remoting.internal.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a console.
 *
 * @param listen port 0 picks a free port
 * @param users the users file; null for no login, which only a loopback address allows
 * @param hostNames further names under which browsers reach the console; they require {@code users}
 * @param probeTimeout after which views leave out a server that does not respond at all
 * @param https the certificate and its key; null for plain HTTP
 */
public record ConsoleConfig(
        AdminConfig cluster,
        InetSocketAddress listen,
        @Nullable Path users,
        Set<String> hostNames,
        Duration probeTimeout,
        TlsFiles.@Nullable Source https) {
    public static final Duration DEFAULT_PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** Settings for plain HTTP. */
    public ConsoleConfig(
            AdminConfig cluster,
            InetSocketAddress listen,
            @Nullable Path users,
            Set<String> hostNames,
            Duration probeTimeout) {
        this(cluster, listen, users, hostNames, probeTimeout, null);
    }
}
