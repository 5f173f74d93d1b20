package io.pharos.app;

import static java.util.Objects.requireNonNull;

import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a name server and a broker in one process. */
@Command(
        mixinStandardHelpOptions = true,
        name = "standalone",
        description = "Runs name server, broker and web console in one process, with their data in a local directory.",
        sortOptions = false,
        exitCodeOnInvalidInput = ServerRun.BAD_OPTION)
final class StandaloneCommand implements Callable<Integer> {

    private final IntConsumer exit;
    private boolean isStopped;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--demo", description = "Runs a small shop with sample traffic, on a temporary store.")
    private boolean isDemo;

    @Option(names = "--port", defaultValue = "9876", description = "Port of the name server; default ${DEFAULT-VALUE}.")
    private String port = "9876";

    @Option(names = "--broker-port", description = "Port of the broker; default 10911.")
    private @Nullable String brokerPort;

    @Option(names = "--data", paramLabel = "FOLDER", description = "Data directory; default data/standalone.")
    private @Nullable Path data;

    @Option(
            names = "--bind",
            paramLabel = "ADDRESS",
            description = "Local address of both servers; default 127.0.0.1. Use 0.0.0.0 in a container.")
    private @Nullable String bind;

    @Option(
            names = {"-c", "--configFile"},
            paramLabel = "FILE",
            description =
                    "Broker properties file. Its bind address, TLS and access keys also apply to the name server.")
    private @Nullable Path configFile;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting that wins over the file, such as httpServerPort=8082 or grpcServerPort=8081;"
                    + " nameserver.KEY is for the name server only. May be repeated.")
    private Map<String, String> settings = new HashMap<>();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "3 or 5 runs a cluster with automatic failover, each node in its own process; default 1.")
    private int replicas = 1;

    @Option(
            names = "--node",
            paramLabel = "NUMBER",
            description = "Runs only this node of --replicas, to restart one that has ended.")
    private @Nullable Integer node;

    @Option(
            names = "--drill",
            paramLabel = "DIRECTORY",
            description =
                    "Runs the store of 'pharos restore --drill', without the addresses and the replication keys of the file.")
    private @Nullable Path drill;

    @Option(names = NodeProcesses.SUPERVISED, hidden = true)
    private boolean supervised;

    @Mixin
    private StandaloneConsole console = new StandaloneConsole();

    StandaloneCommand(IntConsumer exit) {
        this.exit = exit;
    }

    @Override
    public Integer call() throws InterruptedException {
        CommandLine line = VersionCommand.lineOf(spec);
        console.validate(line);
        validateReplicas(line);
        ServerRun run = new ServerRun(line.getOut(), line.getErr(), exit);
        if (!isDemo) {
            return serve(
                    run,
                    (data == null ? defaultDirectory() : data).toAbsolutePath().normalize(),
                    null);
        }
        StandaloneDemo.validate(line, settings.keySet(), replicas);
        settings = StandaloneDemo.withDefaults(settings);
        try (StandaloneDemo demo = run.start("demo", StandaloneDemo::create)) {
            return demo == null ? ServerRun.FAILED : serve(run, demo.directory(), demo);
        }
    }

    /** Returns only if the startup fails. */
    private int serve(ServerRun run, Path directory, @Nullable StandaloneDemo demo) throws InterruptedException {
        StandaloneConfig configs = new StandaloneConfig(configFile, flags(directory), directory, drill != null);
        BrokerConfig shared = run.configure(BrokerCommand.SERVER, () -> configs.broker(""));
        NameServerConfig config =
                shared == null ? null : run.configure(NameServerCommand.SERVER, () -> configs.nameServer(shared));
        if (config == null) {
            return ServerRun.FAILED;
        }
        if (node == null && run.start(NameServerCommand.SERVER, () -> requireFreePort(config)) == null) {
            return ServerRun.FAILED;
        }
        if (replicas > 1) {
            return runReplicated(run, configs, requireNonNull(shared), config);
        }
        return runSingle(run, configs, config, demo);
    }

    private int runSingle(
            ServerRun run, StandaloneConfig configs, NameServerConfig config, @Nullable StandaloneDemo demo)
            throws InterruptedException {
        CommandLine line = VersionCommand.lineOf(spec);
        NameServer nameServer = run.start(NameServerCommand.SERVER, () -> NameServer.start(config, Clock.system()));
        if (nameServer == null) {
            return ServerRun.FAILED;
        }
        String address = StandaloneConfig.localHost(config) + ":" + nameServer.port();
        BrokerConfig brokerConfig = run.configure(BrokerCommand.SERVER, () -> configs.broker(address));
        Broker broker =
                brokerConfig == null ? null : run.start(BrokerCommand.SERVER, () -> BrokerCommand.start(brokerConfig));
        if (broker == null) {
            nameServer.close();
            return ServerRun.FAILED;
        }
        run.stopOnSignal(() -> stop(broker, nameServer, demo));
        List<String> apis = List.of(
                "  gRPC        " + StandaloneGrpc.open(broker, StandaloneGrpc.DEFAULT_PORT),
                "  HTTP        " + StandaloneHttp.open(broker, StandaloneHttp.DEFAULT_PORT, console.wantedPort(line)));
        String booted = BrokerCommand.awaitBootMessage(broker);
        line.getOut().println(NameServerCommand.bootMessage(nameServer));
        line.getOut().println(booted);
        if (demo != null) {
            String cluster = requireNonNull(brokerConfig).get(BrokerKeys.BROKER_CLUSTER_NAME);
            if (run.start("demo", () -> demo.openShop(StandaloneConsole.connection(address, config), cluster))
                    == null) {
                stop(broker, nameServer, demo);
                return ServerRun.FAILED;
            }
        }
        Optional<String> consoleUrl = console.start(address, config, line);
        printBanner(line.getOut(), address, nameServer, broker, apis, configs.directory(), consoleUrl);
        return run.awaitExit();
    }

    /** Only the first call has an effect. */
    private synchronized int stop(Broker broker, NameServer nameServer, @Nullable StandaloneDemo demo) {
        if (isStopped) {
            return 0;
        }
        isStopped = true;
        console.stop();
        if (demo == null) {
            int code = BrokerCommand.stop(broker, VersionCommand.lineOf(spec));
            nameServer.close();
            return code;
        }
        demo.closeShop();
        // What the broker leaves undone is deleted, so it needs no warning.
        broker.close();
        nameServer.close();
        demo.close();
        return 0;
    }

    /** Otherwise the error would name the metrics port, which a server opens first. Returns the port. */
    private static int requireFreePort(NameServerConfig config) throws IOException {
        String host = StandaloneConfig.localHost(config);
        int port = config.whole(ServerKeys.LISTEN_PORT);
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(host, port));
        } catch (IOException failure) {
            if (String.valueOf(failure.getMessage()).contains("in use")) {
                throw new IOException(
                        "cannot listen on " + host + ":" + port
                                + ": address in use; stop the earlier 'pharos standalone' or whatever runs there, or choose another --port and --broker-port",
                        failure);
            }
        }
        return port;
    }

    private Path defaultDirectory() {
        return drill == null ? Path.of("data", "standalone") : drill.resolve("standalone");
    }

    private void validateReplicas(CommandLine line) {
        if (drill != null && (replicas > 1 || !RestoreGuards.isDrill(drill))) {
            throw new CommandLine.ParameterException(
                    line, "--drill needs the directory of 'pharos restore --drill', and no --replicas");
        }
        if (!Set.of(1, 3, 5).contains(replicas)) {
            throw new CommandLine.ParameterException(
                    line, "--replicas must be 1, 3 or 5, because an election needs a majority of the nodes");
        }
        if (node != null && (replicas == 1 || node < 1 || node > replicas)) {
            throw new CommandLine.ParameterException(
                    line, "--node needs --replicas 3 or 5, and must be from 1 to that number");
        }
    }

    private int runReplicated(ServerRun run, StandaloneConfig configs, BrokerConfig broker, NameServerConfig nameServer)
            throws InterruptedException {
        CommandLine line = VersionCommand.lineOf(spec);
        NodeLayout layout = new NodeLayout(
                replicas,
                StandaloneConfig.localHost(nameServer),
                nameServer.whole(ServerKeys.LISTEN_PORT),
                broker.whole(ServerKeys.LISTEN_PORT),
                configs.directory());
        if (!layout.fits()) {
            throw new CommandLine.ParameterException(
                    line, "--replicas needs a fixed --port and --broker-port, with 10 ports for each node from there");
        }
        StandaloneCluster cluster = new StandaloneCluster(layout, run, line);
        return node == null
                ? cluster.runAll(nameServer, console)
                : cluster.runNode(
                        node,
                        layout.configOf(node, configs, broker, nameServer),
                        console.wantedPort(line),
                        supervised ? exit : null);
    }

    private Map<String, String> flags(Path directory) {
        Map<String, String> flags = new HashMap<>(settings);
        flags.putIfAbsent(StandaloneConfig.NAME_SERVER_PREFIX + "listenPort", port);
        if (bind != null) {
            flags.put("bindAddress", bind);
        }
        if (brokerPort != null) {
            flags.put("listenPort", brokerPort);
        }
        if (drill != null) {
            flags.put("storePathRootDir", drill.toAbsolutePath().toString());
        } else if (data != null) {
            flags.put("storePathRootDir", directory.resolve("broker").toString());
        }
        return flags;
    }

    private void printBanner(
            PrintWriter out,
            String address,
            NameServer nameServer,
            Broker broker,
            List<String> apis,
            Path directory,
            Optional<String> consoleUrl) {

        out.println();
        out.println("name server   " + address);
        nameServer.metricsUrl().ifPresent(url -> out.println("  metrics     " + url + "/metrics"));
        out.println("broker        " + broker.address());
        broker.metricsUrl().ifPresent(url -> out.println("  metrics     " + url + "/metrics"));
        apis.forEach(out::println);
        consoleUrl.ifPresent(url -> out.println("console       " + url));
        out.println("data          " + directory);
        out.println();
        out.println("RocketMQ clients connect to the name server at " + address + ".");
        if (isDemo) {
            StandaloneDemo.printTour(out, address);
        } else {
            out.println("Send and read a message in another terminal (in a checkout, use ./pharos):");
            out.println("  pharos produce Hello \"first light\" -n " + address);
            out.println("  pharos consume Hello --count 1 -n " + address);
        }
        out.println("Ctrl-C stops.");
    }
}
