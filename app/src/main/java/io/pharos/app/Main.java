package io.pharos.app;

import io.pharos.app.access.AclCommand;
import io.pharos.app.access.UserCommand;
import io.pharos.app.apply.ApplyCommand;
import io.pharos.app.apply.ExportCommand;
import io.pharos.app.cli.CommandGroup;
import io.pharos.app.cli.Environment;
import io.pharos.app.cli.Terminal;
import io.pharos.app.cli.Times;
import io.pharos.app.cluster.ClusterCommand;
import io.pharos.app.cluster.ConfigCommand;
import io.pharos.app.cluster.DoctorCommand;
import io.pharos.app.cluster.ElectCommand;
import io.pharos.app.cluster.FenceCommand;
import io.pharos.app.cluster.KvCommand;
import io.pharos.app.cluster.RecoveryCommand;
import io.pharos.app.cluster.ReplicaCommand;
import io.pharos.app.drain.AddBrokerCommand;
import io.pharos.app.drain.CopyMetadataCommand;
import io.pharos.app.drain.DrainCommand;
import io.pharos.app.drain.RemoveBrokerCommand;
import io.pharos.app.drain.ResolveCommand;
import io.pharos.app.drain.UndrainCommand;
import io.pharos.app.group.GroupCommand;
import io.pharos.app.message.DlqCommand;
import io.pharos.app.message.MessageCommand;
import io.pharos.app.message.TimerCommand;
import io.pharos.app.message.TransactionCommand;
import io.pharos.app.messaging.ConsumeCommand;
import io.pharos.app.messaging.PerfCommand;
import io.pharos.app.messaging.ProduceCommand;
import io.pharos.app.migration.GoBackCommand;
import io.pharos.app.migration.MigrateCommand;
import io.pharos.app.mirror.MirrorCommand;
import io.pharos.app.quota.QuotaCommand;
import io.pharos.app.restart.ControllersCommand;
import io.pharos.app.restart.NameServerCommands;
import io.pharos.app.restart.OkToStopCommand;
import io.pharos.app.restart.RestartCommand;
import io.pharos.app.storage.StorageCommand;
import io.pharos.app.topic.LiteCommand;
import io.pharos.app.topic.TopicCommand;
import io.pharos.base.Clock;
import io.pharos.base.internal.NearestName;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of the {@code pharos} command; the only place that ends the process. */
public final class Main {
    private static final Set<String> SERVERS = Set.of("standalone", "nameserver", "broker", "console");

    private Main() {}

    /** Runs a command line and exits with its code. */
    public static void main(String[] args) {
        boolean logs = mayStartServer(args) || (args.length > 0 && args[0].equals("push"));
        if (!logs && System.getenv("PHAROS_LOG_LEVEL") == null) {
            // Log lines would mix with a client command's output.
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
        shortenNameCache();
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(Environment.system(), out, err, args));
    }

    /** A peer can return under its name with a new address, and the JDK would keep the old one for 30 s. */
    private static void shortenNameCache() {
        Map.of(
                        "networkaddress.cache.ttl",
                        "sun.net.inetaddr.ttl",
                        "networkaddress.cache.negative.ttl",
                        "sun.net.inetaddr.negative.ttl")
                .forEach((key, jdkFlag) -> {
                    // gRPC, which Ratis uses, reads the system property.
                    String seconds = System.getProperty(key, System.getProperty(jdkFlag, "1"));
                    System.setProperty(key, seconds);
                    Security.setProperty(key, seconds);
                });
    }

    static int run(PrintWriter out, PrintWriter err, String... args) {
        return run(Environment.empty(), out, err, args);
    }

    /**
     * Runs a command line.
     *
     * @param out for results
     * @param err for errors and warnings
     * @return the exit code
     */
    static int run(Environment environment, PrintWriter out, PrintWriter err, String... typed) {
        String[] args = NameCompletion.withConnection(normalized(typed));
        for (int i = 0; i < typed.length; i++) {
            // The JVM puts the replacement character where it cannot decode an argument.
            if (typed[i].indexOf('\uFFFD') >= 0) {
                err.println(
                        "pharos: argument " + (i + 1) + " is not valid text in this locale; set LC_ALL to a locale with"
                                + " your terminal's encoding, such as C.UTF-8, or pass a message body on standard input");
                return ServerRun.BAD_OPTION;
            }
        }
        CommandLine line = new CommandLine(new PharosCommand(environment));
        Map<String, Supplier<Object>> commands = commands();
        if (args.length > 0 && commands.containsKey(args[0]) && !args[0].equals("completion")) {
            // Building the model of every command would slow down each start.
            commands.keySet().retainAll(Set.of(args[0]));
        }
        commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
        CommandSections.install(line);
        line.setOut(out)
                .setErr(err)
                .setExpandAtFiles(mayStartServer(args) || (args.length > 0 && args[0].equals("explain")))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(Duration.class, Times::duration)
                .registerConverter(Instant.class, text -> Times.instant(text, Clock.system()))
                .setParameterExceptionHandler((failure, arguments) -> badOption(failure, err));
        return execute(line, err, args);
    }

    /** See {@link ArgumentRewriter#normalize}. */
    static String[] normalized(String[] typed) {
        return ArgumentRewriter.normalize(
                typed,
                name -> commands().getOrDefault(name, Object::new).get() instanceof CommandGroup,
                name -> SERVERS.contains(name) || name.equals("push"));
    }

    /** All commands, in the order of the help text. */
    static Map<String, Supplier<Object>> commands() {
        // During shutdown, exit() would wait for itself.
        IntConsumer exit = Runtime.getRuntime()::halt;
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("standalone", () -> new StandaloneCommand(exit));
        commands.put(
                "nameserver",
                () -> new CommandLine(new NameServerCommand(exit))
                        .addSubcommand(new NameServerCommands.Add())
                        .addSubcommand(new NameServerCommands.Replace())
                        .addSubcommand(new NameServerCommands.Remove()));
        commands.put(
                "broker",
                () -> new CommandLine(new BrokerCommand(exit))
                        .addSubcommand(new AddBrokerCommand())
                        .addSubcommand(new RemoveBrokerCommand())
                        .addSubcommand(new CopyMetadataCommand())
                        .addSubcommand(new ResolveCommand())
                        .addSubcommand(new ElectCommand()));
        commands.put("console", ConsoleCommand::new);
        commands.put("push", () -> new PushCommand(exit));
        commands.put("produce", ProduceCommand::new);
        commands.put("consume", ConsumeCommand::new);
        commands.put("topic", TopicCommand::new);
        commands.put("group", GroupCommand::new);
        commands.put("message", MessageCommand::new);
        commands.put("timer", TimerCommand::new);
        commands.put("lite", LiteCommand::new);
        commands.put("dlq", DlqCommand::new);
        commands.put("transaction", TransactionCommand::new);
        commands.put("user", UserCommand::new);
        commands.put("acl", AclCommand::new);
        commands.put("quota", QuotaCommand::new);
        commands.put("export", ExportCommand::new);
        commands.put("apply", ApplyCommand::new);
        commands.put("config", ConfigCommand::new);
        commands.put("kv", KvCommand::new);
        commands.put("cluster", ClusterCommand::new);
        commands.put("doctor", DoctorCommand::new);
        commands.put("explain", ExplainCommand::new);
        commands.put("storage", StorageCommand::new);
        commands.put("ok-to-stop", OkToStopCommand::new);
        commands.put("restart", RestartCommand::new);
        commands.put("drain", DrainCommand::new);
        commands.put("undrain", UndrainCommand::new);
        commands.put("fence", FenceCommand::new);
        commands.put("replica", ReplicaCommand::new);
        commands.put("controller", ControllersCommand::new);
        commands.put("mirror", MirrorCommand::new);
        commands.put("recover", RecoveryCommand::new);
        commands.put("restore", RestoreCommand::new);
        commands.put("migrate", MigrateCommand::new);
        commands.put("go-back", GoBackCommand::new);
        commands.put("perf", PerfCommand::new);
        commands.put("completion", CompletionCommand::new);
        commands.put("version", VersionCommand::new);
        return commands;
    }

    private static boolean mayStartServer(String[] args) {
        return args.length > 0
                && (SERVERS.contains(args[0]) || args[0].startsWith("@"))
                && !(args.length > 1
                        && Set.of("copy-metadata", "elect", "add", "replace", "remove", "resolve")
                                .contains(args[1]));
    }

    static int execute(CommandLine line, PrintWriter err, String... args) {
        line.setExecutionExceptionHandler((failure, command, result) -> unexpected(failure, err));
        try {
            return line.execute(args);
        } catch (Error broken) {
            // Exit anyway: threads that a server has already started would keep a useless process alive.
            return unexpected(broken, err);
        }
    }

    private static int unexpected(Throwable failure, PrintWriter err) {
        err.println("pharos: unexpected failure: " + failure);
        failure.printStackTrace(err);
        return ServerRun.FAILED;
    }

    private static int badOption(ParameterException failure, PrintWriter err) {
        String reason = String.valueOf(failure.getMessage()).replace('\n', ' ');
        CommandSpec spec = failure.getCommandLine().getCommandSpec();
        if (failure instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            Set<String> known = unmatched.isUnknownOption()
                    ? spec.optionsMap().keySet()
                    : spec.subcommands().keySet();
            reason += NearestName.of(unmatched.getUnmatched().get(0), known)
                    .map(nearest -> " (did you mean '" + nearest + "'?)")
                    .orElse("");
        }
        String command = spec.qualifiedName();
        err.println(command + ": " + Terminal.safe(reason) + "; see '" + command + " --help'");
        return spec.exitCodeOnInvalidInput();
    }
}
