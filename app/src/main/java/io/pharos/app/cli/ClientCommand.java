package io.pharos.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.NameServerFault;
import io.pharos.admin.internal.rpc.UnsupportedServerException;
import io.pharos.base.Clock;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that connects to a cluster. Expected failures become one line on standard error and an exit code. */
@Command(sortOptions = false, abbreviateSynopsis = true, usageHelpWidth = 100)
public abstract class ClientCommand implements Callable<Integer> {
    private static final int CHECK_MILLIS = 1_000;

    /** Exit code: everything succeeded. */
    public static final int DONE = 0;

    /** Exit code: failed or partly failed. */
    public static final int FAILED = 1;

    /** Exit code: invalid usage. */
    public static final int USAGE = 2;

    enum Format {
        TABLE,
        JSON
    }

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            order = 101,
            description = "table (default) or json.")
    private Format format = Format.TABLE;

    @Option(names = "--json", order = 101, description = "Short for --output json.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = 110,
            description = "Shows this help.")
    boolean help;

    private @Nullable AdminConfig resolved;
    private @Nullable AdminClient admin;
    private @Nullable Roster members;

    @Override
    public final Integer call() throws InterruptedException {
        try {
            rejectOptionsBeforeVerb();
            return run();
        } catch (AdminException failure) {
            if (failure.kind() == AdminException.Kind.INVALID) {
                throw usage(failure.getMessage());
            }
            return fail(failure.getMessage());
        } catch (UnsupportedServerException | IOException failure) {
            return fail(String.valueOf(failure.getMessage()));
        } finally {
            if (admin != null) {
                admin.close();
            }
        }
    }

    /** Runs the command and returns its exit code. */
    protected abstract int run() throws IOException, InterruptedException;

    /** The validated connection options. */
    protected final AdminConfig connection() {
        if (resolved == null) {
            resolved = connection.resolve(environment().variables());
        }
        return resolved;
    }

    /** A client that is closed when the command ends. */
    protected final AdminClient admin() {
        if (admin == null) {
            admin = concernsTopicsAndGroups()
                    ? AdminClient.forTopicsAndGroups(connection(), Clock.system())
                    : new AdminClient(connection(), Clock.system());
            admin.onWarning(text -> output().notice("warning: " + text));
            admin.onNotice(output()::notice);
            if (!acceptsUnsupportedServers()) {
                admin.refuseUnsupportedServers();
            }
        }
        return admin;
    }

    /** True for a command that changes nothing, and names each Pharos server before 1.5 in its output. */
    protected boolean acceptsUnsupportedServers() {
        return false;
    }

    /** A messaging client, which the caller closes. Its ids start with the name. */
    protected final PharosClient client(String name) {
        AdminConfig config = connection();
        ClientBuilder builder = PharosClient.builder(String.join(";", config.nameServers()))
                .name(name)
                .requestTimeout(config.timeout());
        if (config.tls() != null) {
            builder.tls(config.tls());
        }
        if (config.credential() != null) {
            builder.credentials(config.credential());
        }
        return builder.connect();
    }

    /** The other commands need the whole cluster's tables. */
    private boolean concernsTopicsAndGroups() {
        CommandLine parent = commandLine().getParent();
        return parent != null && Set.of("topic", "group", "lite", "dlq").contains(parent.getCommandName());
    }

    /** The members of the cluster, as they were when the command first needed them. */
    protected final Roster members() {
        if (members == null) {
            members = Roster.read(admin());
        }
        return members;
    }

    protected final Output output() {
        return new Output(commandLine(), json || format == Format.JSON, this::explained);
    }

    protected final Environment environment() {
        return ((Environment.Provider) requireNonNull(spec).root().userObject()).environment();
    }

    protected final CommandLine commandLine() {
        return requireNonNull(spec).commandLine();
    }

    /** Asks a question on the terminal. Anything but a yes is a no. */
    protected final boolean agrees(String question) throws IOException {
        PrintWriter prompt = commandLine().getErr();
        prompt.print(Terminal.safe(question) + " [y/N] ");
        prompt.flush();
        String reply = new BufferedReader(new InputStreamReader(environment().in(), UTF_8)).readLine();
        return reply != null && reply.strip().matches("(?i)y|yes");
    }

    /** The exception to throw for invalid usage. */
    protected final ParameterException usage(String problem) {
        return new ParameterException(commandLine(), problem);
    }

    /** Prints an error and returns the command's exit code for failures. */
    protected final int fail(String cause) {
        output().notice(explained(cause));
        return requireNonNull(spec).exitCodeOnExecutionException();
    }

    /** Says what listens at the name servers' addresses, if a failure has come from something else. */
    protected final String explained(String failure) {
        return explanation().orElse(failure);
    }

    private Optional<String> explanation() {
        // The admin client describes a refused connection well enough.
        return admin == null || admin.nameServerFaults().stream().allMatch(NameServerFault.NO_CONNECTION::equals)
                ? Optional.empty()
                : probe(admin);
    }

    private Optional<String> probe(AdminClient client) {
        return PortProbe.explain(client)
                .or(() -> connection().tls() != null
                        ? Optional.empty()
                        : PortProbe.findTlsServer(client)
                                .map(address -> "the name server at " + address
                                        + " has closed a connection without TLS, and accepts TLS; add --tls"));
    }

    /** As {@link #fail}, for a client that has reached no server. It does not tell why, so the name servers are asked again. */
    protected final int failUnavailable(String cause) {
        askNameServers(admin());
        return fail(probe(admin()).orElse(cause));
    }

    /**
     * Why the name servers' addresses can never work, such as a lack of TLS. A client would try them until its timeout. Empty if
     * that is not known at once, so that a name server that hangs or has yet to start delays nothing.
     */
    protected final Optional<String> wrongNameServers() {
        AdminClient client = admin();
        return CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                askNameServers(client);
                                return explanation();
                            } catch (UnsupportedServerException refusal) {
                                return Optional.of(refusal.getMessage());
                            }
                        },
                        task -> {
                            Thread thread = new Thread(task, "name-server-check");
                            thread.setDaemon(true);
                            thread.start();
                        })
                .completeOnTimeout(Optional.empty(), CHECK_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    private static void askNameServers(AdminClient client) {
        var unused = client.gather(client.nameServers(), address -> client.call(address, new GetBrokerClusterInfo()));
    }

    /** In {@code drain -n X status} the parent would consume the option, and the verb would use another cluster. */
    private void rejectOptionsBeforeVerb() {
        if (!commandLine().getParent().getParseResult().matchedArgs().isEmpty()) {
            throw usage("put options and arguments after '" + commandLine().getCommandName() + "'");
        }
    }
}
