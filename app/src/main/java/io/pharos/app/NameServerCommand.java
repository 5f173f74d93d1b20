package io.pharos.app;

import io.pharos.base.Clock;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.nameserver.config.NameServerConfigReader;
import io.pharos.server.config.InvalidConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a name server until the process is signalled. It accepts the flags of Apache RocketMQ's {@code mqnamesrv}. */
@Command(
        mixinStandardHelpOptions = true,
        name = "nameserver",
        description = "Runs a name server.",
        sortOptions = false,
        exitCodeOnInvalidInput = ServerRun.BAD_OPTION)
final class NameServerCommand implements Callable<Integer> {
    /** The name of the server in messages. */
    static final String SERVER = "name server";

    private final IntConsumer exit;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions options = new ServerOptions();

    @Option(
            names = {"-n", "--namesrvAddr"},
            paramLabel = "LIST",
            description = "Accepted without effect, as in Apache RocketMQ.")
    private @Nullable String nameServers;

    NameServerCommand(IntConsumer exit) {
        this.exit = exit;
    }

    @Override
    public Integer call() throws InterruptedException {
        CommandLine line = VersionCommand.lineOf(spec);
        Map<String, String> flags = options.settings("dataDir", line);
        if (nameServers != null) {
            line.getErr()
                    .println("pharos: -n has no effect; name servers that are to know each other are named in peers");
        }
        ServerRun run = new ServerRun(line.getOut(), line.getErr(), exit);
        Path file = options.configFile();
        NameServerConfig config = run.configure(SERVER, () -> read(file, flags, options.warnings(line)));
        if (config == null) {
            return ServerRun.FAILED;
        }
        if (file != null) {
            line.getOut().println("load config properties file OK, " + file);
        }
        if (options.print()) {
            run.print(config);
            return 0;
        }
        NameServer server = run.start(SERVER, () -> NameServer.start(config, Clock.system()));
        if (server == null) {
            return ServerRun.FAILED;
        }
        run.stopOnSignal(() -> {
            server.close();
            return 0;
        });
        line.getOut().println(bootMessage(server));
        return run.awaitExit();
    }

    /** Scripts wait for exactly this line, which Apache RocketMQ prints too. */
    static String bootMessage(NameServer server) {
        return "The Name Server boot success. serializeType=JSON, address " + server.address();
    }

    /** Reads the settings of a name server. */
    static NameServerConfig read(@Nullable Path file, Map<String, String> flags, List<String> warnings)
            throws InvalidConfig {
        NameServerConfigReader reader = NameServerConfig.reader()
                .systemProperties(ServerRun.properties())
                .environment(System.getenv());
        if (file != null) {
            reader.file(file);
        }
        return reader.flags(flags).remarks(warnings).build();
    }
}
