package io.pharos.app;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.ClusterInfo;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code pharos standalone --replicas}: the process that starts the nodes and serves the console, and one node. */
final class StandaloneCluster {
    private static final Duration TURN_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 100;

    private final NodeLayout layout;
    private final ServerRun run;
    private final CommandLine line;

    StandaloneCluster(NodeLayout layout, ServerRun run, CommandLine line) {
        this.layout = layout;
        this.run = run;
        this.line = line;
    }

    int runAll(NameServerConfig servers, StandaloneConsole console) throws InterruptedException {
        PrintWriter out = line.getOut();
        NodeProcesses nodes = new NodeProcesses(layout, line);
        out.println("Starting " + layout.nodes() + " nodes, each with a name server, a controller and a broker.");
        Integer masterPort = run.start("cluster", () -> nodes.start(asServer(servers)));
        if (masterPort == null) {
            return ServerRun.FAILED;
        }
        run.stopOnSignal(() -> {
            nodes.stop();
            console.stop();
            return 0;
        });
        out.println();
        nodes.printNodes(masterPort);
        console.start(layout.nameServers(), servers, line).ifPresent(url -> out.println("console       " + url));
        out.println("data and logs " + layout.directory());
        out.println();
        out.println("Clients need all name servers. Try a failover in another terminal (in a checkout, use ./pharos):");
        out.println("  export NAMESRV_ADDR='" + layout.nameServers() + "'");
        out.println("  pharos produce Hello \"first light\"");
        out.println("  kill -9 PID    # of the master");
        out.println("  pharos cluster");
        out.println("  pharos consume Hello --count 1");
        out.println("Ctrl-C stops.");
        return run.awaitExit();
    }

    /**
     * Runs one node.
     *
     * @param exit ends the process after its standard input has closed; null to ignore standard input
     */
    int runNode(int node, StandaloneConfig configs, int consolePort, @Nullable IntConsumer exit)
            throws InterruptedException {
        BrokerConfig brokerConfig = run.configure(BrokerCommand.SERVER, () -> configs.broker(layout.nameServers()));
        if (brokerConfig == null) {
            return ServerRun.FAILED;
        }
        NameServerConfig config = run.configure(NameServerCommand.SERVER, () -> configs.nameServer(brokerConfig));
        NameServer nameServer = config == null
                ? null
                : run.start(NameServerCommand.SERVER, () -> NameServer.start(config, Clock.system()));
        if (nameServer == null) {
            return ServerRun.FAILED;
        }
        if (exit != null && node > 1 && !Files.exists(brokerConfig.place(BrokerKeys.STORE_PATH_ROOT_DIR))) {
            awaitPredecessor(node, Objects.requireNonNull(config));
        }
        Broker broker = run.start(BrokerCommand.SERVER, () -> BrokerCommand.start(brokerConfig));
        if (broker == null) {
            nameServer.close();
            return ServerRun.FAILED;
        }
        run.stopOnSignal(() -> stop(broker, nameServer));
        line.getOut().println(NodeProcesses.GRPC_LINE + StandaloneGrpc.open(broker, layout.defaultGrpcPort(node)));
        line.getOut()
                .println(NodeProcesses.HTTP_LINE
                        + StandaloneHttp.open(broker, layout.defaultHttpPort(node), consolePort));
        String booted = BrokerCommand.awaitBootMessage(broker);
        line.getOut().println(NameServerCommand.bootMessage(nameServer));
        line.getOut().println(booted);
        line.getOut().println("This node has pid " + ProcessHandle.current().pid() + ".");
        if (exit != null) {
            Thread watcher = new Thread(
                    () -> {
                        awaitEndOfInput();
                        exit.accept(stop(broker, nameServer));
                    },
                    "parent-watch");
            watcher.setDaemon(true);
            watcher.start();
        }
        return run.awaitExit();
    }

    /** The controller numbers replicas as they arrive, so new nodes join in turn to get their own numbers as ids. */
    private void awaitPredecessor(int node, NameServerConfig servers) throws InterruptedException {
        try (AdminClient client = new AdminClient(asServer(servers), Clock.system())) {
            long start = client.clock().monotonicNanos();
            while (registeredReplicas(client, node) < node - 1
                    && client.clock().monotonicNanos() - start < TURN_TIMEOUT.toNanos()) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (IOException | AdminException failure) {
            line.getErr()
                    .println("pharos: warning: the replica's id may differ from the node's number: "
                            + failure.getMessage());
        }
    }

    private int registeredReplicas(AdminClient client, int node) {

        return ClusterInfo.decode(client.call(layout.nameServer(node), new GetBrokerClusterInfo())
                        .body())
                .brokers()
                .values()
                .stream()
                .mapToInt(group -> group.addresses().size())
                .sum();
    }

    private void awaitEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException failure) {
            line.getErr().println("pharos: stopping, because standard input failed: " + failure.getMessage());
        }
    }

    /** Synchronized, so that a second caller does not end the process while the first is still stopping it. */
    private synchronized int stop(Broker broker, NameServer nameServer) {
        int code = BrokerCommand.stop(broker, line);
        nameServer.close();
        return code;
    }

    /** Brokers with users show their state only to a caller that signs. */
    private AdminConfig asServer(NameServerConfig servers) throws IOException {
        AdminConfig unsigned = StandaloneConsole.connection(layout.nameServers(), servers);
        try {
            SecretKeys.Pair shared = SecretKeys.read(servers, ServerKeys.SERVER_CREDENTIAL, "accessKey", "secretKey");
            return new AdminConfig(
                    unsigned.nameServers(),
                    unsigned.timeout(),
                    unsigned.tls(),
                    shared == null ? null : shared.credential());
        } catch (IllegalArgumentException malformed) {
            throw new IOException(ServerKeys.SERVER_CREDENTIAL + ": " + malformed.getMessage(), malformed);
        }
    }
}
