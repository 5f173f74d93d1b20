package io.pharos.console;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.console.auth.SignIn;
import io.pharos.console.http.PathPrefix;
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
 * @param users the users file; null for none. Only a loopback address allows a console without any login
 * @param hostNames further names under which browsers reach the console; they require a login
 * @param probeTimeout after which views leave out a server that does not respond at all
 * @param https the certificate and its key; null for plain HTTP
 */
public record ConsoleConfig(
        AdminConfig cluster,
        InetSocketAddress listen,
        @Nullable Path users,
        Set<String> hostNames,
        Duration probeTimeout,
        TlsFiles.@Nullable Source https,
        SignIn signIn,
        PathPrefix prefix) {
    public static final Duration DEFAULT_PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** Settings without a path prefix. */
    public ConsoleConfig(
            AdminConfig cluster,
            InetSocketAddress listen,
            @Nullable Path users,
            Set<String> hostNames,
            Duration probeTimeout,
            TlsFiles.@Nullable Source https,
            SignIn signIn) {
        this(cluster, listen, users, hostNames, probeTimeout, https, signIn, PathPrefix.NONE);
    }

    /** Settings with no other login than that of the users file. */
    public ConsoleConfig(
            AdminConfig cluster,
            InetSocketAddress listen,
            @Nullable Path users,
            Set<String> hostNames,
            Duration probeTimeout,
            TlsFiles.@Nullable Source https) {
        this(cluster, listen, users, hostNames, probeTimeout, https, SignIn.NONE);
    }

    /** Settings for plain HTTP. */
    public ConsoleConfig(
            AdminConfig cluster,
            InetSocketAddress listen,
            @Nullable Path users,
            Set<String> hostNames,
            Duration probeTimeout) {
        this(cluster, listen, users, hostNames, probeTimeout, null);
    }

    public boolean hasLogin() {
        return users != null || signIn.clusterUsers();
    }
}
