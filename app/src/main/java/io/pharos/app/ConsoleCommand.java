package io.pharos.app;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.cli.ClientCommand;
import io.pharos.base.Clock;
import io.pharos.console.Console;
import io.pharos.console.ConsoleConfig;
import io.pharos.console.auth.SignIn;
import io.pharos.console.auth.UsersFile;
import io.pharos.console.http.PathPrefix;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.internal.TlsFiles;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code pharos console}. */
@Command(
        name = "console",
        description = "Serves the web console for a cluster of Pharos or Apache RocketMQ.",
        subcommands = AddUserCommand.class)
final class ConsoleCommand extends ClientCommand {
    static final String DEFAULT_LISTEN = "127.0.0.1:8080";

    @Option(
            names = "--listen",
            paramLabel = "[ADDRESS:]PORT",
            description = "Default: " + DEFAULT_LISTEN + ". An address other than loopback requires --users.")
    private String listen = DEFAULT_LISTEN;

    @Option(
            names = "--users",
            paramLabel = "FILE",
            description = "Requires a login. 'pharos console add-user' writes the file.")
    private @Nullable Path users;

    @Option(
            names = "--host",
            paramLabel = "NAME",
            split = ",",
            description = "A DNS name under which browsers reach the console. Requires --users. Repeatable.")
    private Set<String> hostNames = new TreeSet<>();

    @Option(names = "--https-cert", paramLabel = "FILE", description = "Serves HTTPS with this PEM certificate chain.")
    private @Nullable Path httpsCertificate;

    @Option(names = "--https-key", paramLabel = "FILE", description = "The private key of --https-cert.")
    private @Nullable Path httpsKey;

    @Option(
            names = "--cluster-users",
            description = "Lets the brokers' users log in, each with its own rights. Can replace --users.")
    private boolean clusterUsers;

    @Option(
            names = "--proxy",
            paramLabel = "ADDRESSES",
            description = "IP addresses or networks of proxies that authenticate people, and name them in a header.")
    private @Nullable String proxies;

    @Option(
            names = "--proxy-header",
            paramLabel = "NAME",
            description = "The header of --proxy. Default: " + SignIn.DEFAULT_HEADER + ".")
    private @Nullable String proxyHeader;

    @Option(
            names = "--path-prefix",
            paramLabel = "PATH",
            description = "The path under which a proxy serves the console, such as /pharos.")
    private String pathPrefix = "";

    private PathPrefix prefix() {
        try {
            return PathPrefix.parse(pathPrefix);
        } catch (IllegalArgumentException invalid) {
            throw usage("--path-prefix: " + invalid.getMessage());
        }
    }

    private SignIn signIn() {
        if (proxies != null && users == null && !clusterUsers) {
            throw usage("--proxy requires --users or --cluster-users, which say what each person may do");
        }
        if (proxyHeader != null && (proxies == null || !proxyHeader.matches("[A-Za-z0-9_-]+"))) {
            throw usage("--proxy-header requires --proxy, and must be a name such as " + SignIn.DEFAULT_HEADER);
        }
        try {
            return new SignIn(
                    clusterUsers,
                    proxies == null ? null : AddressList.parse(proxies),
                    Objects.requireNonNullElse(proxyHeader, SignIn.DEFAULT_HEADER));
        } catch (IllegalArgumentException invalid) {
            throw usage("--proxy: " + invalid.getMessage());
        }
    }

    @Override
    protected int run() throws IOException, InterruptedException {
        for (String name : hostNames) {
            if (!name.matches("[A-Za-z0-9._-]+")) {
                throw usage("--host [" + name + "] must be a DNS name, without scheme or port");
            }
        }
        if (Objects.isNull(httpsCertificate) != Objects.isNull(httpsKey)) {
            throw usage("give both --https-cert and --https-key");
        }
        if (users != null) {
            // Only the console of standalone waits for its first user.
            UsersFile unused = UsersFile.open(users);
        }
        AdminConfig cluster = connection();
        ConsoleConfig config = new ConsoleConfig(
                cluster,
                ConsoleAddress.parse("--listen", listen, commandLine()),
                users,
                hostNames,
                ConsoleConfig.DEFAULT_PROBE_TIMEOUT,
                httpsKey == null ? null : new TlsFiles.Source(httpsCertificate, httpsKey, null, null),
                signIn(),
                prefix());
        try (Console console = Console.bind(config, Clock.system())) {
            console.start();
            if (!config.hasLogin()
                    && (cluster.credential() != null
                            || (cluster.tls() != null && cluster.tls().certificate() != null))) {
                output().notice("warning: without --users, every user of this host can act with your credentials");
            }
            output().line("console       " + console.url());
            output().line("name servers  " + String.join(";", cluster.nameServers()));
            output().line("Ctrl-C stops.");
            new CountDownLatch(1).await();
            return DONE;
        } catch (BindException taken) {
            return fail("cannot listen on " + listen + ": " + taken.getMessage() + "; choose another with --listen");
        }
    }
}
