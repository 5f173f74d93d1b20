package io.pharos.app;

import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerConfigReader;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.grpc.GrpcPort;
import io.pharos.http.HttpPort;
import io.pharos.server.config.InvalidConfig;
import java.io.IOException;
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

/** Runs a broker until the process is signalled. It accepts the flags of Apache RocketMQ's {@code mqbroker}. */
@Command(
        mixinStandardHelpOptions = true,
        name = "broker",
        description = "Runs a broker.",
        sortOptions = false,
        exitCodeOnInvalidInput = ServerRun.BAD_OPTION)
final class BrokerCommand implements Callable<Integer> {
    /** The name of the server in messages. */
    static final String SERVER = "broker";

    private final IntConsumer exit;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions options = new ServerOptions();

    @Option(
            names = {"-n", "--namesrvAddr"},
            paramLabel = "LIST",
            description = "Name servers to register with, host:port, separated by semicolons.")
    private @Nullable String nameServers;

    @Mixin
    private ProxyOptions proxy = new ProxyOptions();

    BrokerCommand(IntConsumer exit) {
        this.exit = exit;
    }

    @Override
    public Integer call() throws InterruptedException {
        CommandLine line = VersionCommand.lineOf(spec);
        Map<String, String> flags = options.settings("storePathRootDir", line);
        if (nameServers != null) {
            if (nameServers.isBlank()) {
                throw new CommandLine.ParameterException(
                        line,
                        "-n is empty, so clients could not find this broker; give HOST:PORT of each name server, or leave -n out");
            }
            flags.put("namesrvAddr", nameServers);
        }
        List<String> warnings = options.warnings(line);
        ProxyFile proxyFile = proxy.read(options.enableProxy(), System.getenv(), warnings, line);
        ServerRun run = new ServerRun(line.getOut(), line.getErr(), exit);
        BrokerConfig config = run.configure(
                SERVER,
                () -> options.enableProxy()
                        ? readWithProxy(proxyFile, flags, warnings)
                        : read(options.configFile(), flags, warnings));

        if (config == null) {
            return ServerRun.FAILED;
        }
        if (options.print()) {
            run.print(config);
            return 0;
        }
        Broker broker = run.start(SERVER, () -> {
            RestoreGuards.refuseDrillBesideItsGroup(config);
            return start(config);
        });
        if (broker == null) {
            return ServerRun.FAILED;
        }
        run.stopOnSignal(() -> stop(broker, line));
        line.getOut().println(awaitBootMessage(broker));
        return run.awaitExit();
    }

    private BrokerConfig readWithProxy(@Nullable ProxyFile proxyFile, Map<String, String> flags, List<String> warnings)
            throws InvalidConfig {
        Path file = options.configFile();
        if (file == null) {
            file = ProxyOptions.brokerFile(proxyFile, System.getenv());
        }
        BrokerConfig own = read(file, flags, warnings);
        if (proxyFile != null) {
            proxyFile.settings(own, warnings).forEach(flags::putIfAbsent);
        }
        if (!own.isSet(BrokerKeys.GRPC_SERVER_PORT)) {
            flags.putIfAbsent(BrokerKeys.GRPC_SERVER_PORT.name(), Integer.toString(StandaloneGrpc.DEFAULT_PORT));
        }
        return read(file, flags, warnings);
    }

    /**
     * Scripts wait for the start of this line, which Apache RocketMQ prints too, and then start their clients. So it is
     * returned only when those find the broker, and their first call does not wait for the gRPC libraries to load.
     */
    static String awaitBootMessage(Broker broker) {
        broker.core().whenUsable().join();
        return "The broker[" + broker.name() + ", " + broker.address() + "] boot success. serializeType=JSON";
    }

    /** Stops a broker and returns the exit code. An unclean stop also prints what was left undone. */
    static int stop(Broker broker, CommandLine line) {
        Broker.LeftBehind left = broker.stop();
        if (left.isNothing()) {
            return 0;
        }
        line.getErr().println("pharos: broker stopped, but " + left.sentence());
        return Broker.LeftBehind.EXIT_CODE;
    }

    /** Reads the settings of a broker. */
    static BrokerConfig read(@Nullable Path file, Map<String, String> flags, List<String> warnings)
            throws InvalidConfig {
        BrokerConfigReader reader =
                BrokerConfig.reader().systemProperties(ServerRun.properties()).environment(System.getenv());
        if (file != null) {
            reader.file(file);
        }
        return reader.flags(flags).remarks(warnings).build();
    }

    /** Starts a broker, with gRPC and HTTP if its configuration names ports for them. */
    static Broker start(BrokerConfig config) throws IOException {
        Broker broker = Broker.start(config, Clock.system());
        int grpcPort = config.whole(BrokerKeys.GRPC_SERVER_PORT);
        int httpPort = config.whole(BrokerKeys.HTTP_SERVER_PORT);
        try {
            if (grpcPort >= 0) {
                GrpcPort.open(broker.core(), grpcPort);
            }
            if (httpPort >= 0) {
                HttpPort.open(broker.core(), httpPort);
            }
        } catch (IOException failure) {
            broker.close();
            throw failure;
        }
        return broker;
    }
}
