package io.pharos.app;

import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.internal.SecretKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code pharos standalone --replicas}: the process that starts the nodes and serves the console, and one node. */
final class StandaloneCluster {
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
    int runNode(int node, StandaloneConfig configs, @Nullable IntConsumer exit) throws InterruptedException {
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
        Broker broker = run.start(BrokerCommand.SERVER, () -> BrokerCommand.start(brokerConfig));
        if (broker == null) {
            nameServer.close();
            return ServerRun.FAILED;
        }
        run.stopOnSignal(() -> stop(broker, nameServer));
        line.getOut().println(NodeProcesses.GRPC_LINE + StandaloneGrpc.open(broker, layout.defaultGrpcPort(node)));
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
