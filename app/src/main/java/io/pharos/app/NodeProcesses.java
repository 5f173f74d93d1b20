package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.admin.internal.cluster.BrokerGroup;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Runs the nodes of {@code pharos standalone --replicas} as child processes. A node that ends is not restarted. */
final class NodeProcesses {
    /** Tells a node to stop when its standard input closes, so that it never outlives this process. */
    static final String SUPERVISED = "--supervised";

    /** The prefix of the line in which a node prints its gRPC endpoint. */
    static final String GRPC_LINE = "gRPC endpoint: ";

    /** The same for the URL of its HTTP API. */
    static final String HTTP_LINE = "HTTP API: ";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_FAILED_QUERIES = 10;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(200);
    /** Ctrl-C reaches the nodes and this process at the same time; such an end is not reported. */
    private static final long REPORT_DELAY_MILLIS = 300;

    /** JVM options with a port or a log file, which this process has taken. The launcher has the same pattern. */
    static final Pattern EXCLUSIVE_OPTION =
            Pattern.compile("-Dcom[.]sun[.]management[.].*|-agentlib:jdwp.*|-Xrunjdwp.*|-Xloggc:.*|-Xlog:.*file=.*"
                    + "|-javaagent:[^=]*=(.*[=:,])?[0-9]{2,5}([:,].*)?");

    private final NodeLayout layout;
    private final CommandLine line;
    private final List<String> arguments;
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final Map<Integer, String> grpcEndpoints = new HashMap<>();
    private final Map<Integer, String> httpUrls = new HashMap<>();
    private volatile boolean stopping;

    NodeProcesses(NodeLayout layout, CommandLine line) {
        this.layout = layout;
        this.line = line;
        arguments = line.getParent().getParseResult().originalArgs();
    }

    /**
     * Starts all nodes and waits until they are in sync.
     *
     * @return the broker port of the master; 0 if it is unknown
     * @throws IOException if a node has ended; the others are stopped then
     */
    int start(AdminConfig cluster) throws IOException {
        try (AdminClient client = new AdminClient(cluster, Clock.system())) {
            for (int node = 1; node <= layout.nodes(); node++) {
                processes.add(launch(node));
            }
            return awaitInSync(client);
        } catch (IOException failure) {
            stop();
            throw failure;
        } catch (InterruptedException interrupted) {
            stop();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }

    private Process launch(int node) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(EXCLUSIVE_OPTION.asMatchPredicate().negate())
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.pharos.app.Main"));
        command.addAll(arguments);
        command.addAll(List.of("--node", Integer.toString(node), SUPERVISED));
        Files.createDirectories(layout.directory(node));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(node).toFile());
        // The nodes would write to the same files there.
        builder.environment().remove("PHAROS_LOG_DIR");
        return builder.start();
    }

    private Path log(int node) {
        return layout.directory(node).resolve("output.log");
    }

    private int awaitInSync(AdminClient client) throws IOException, InterruptedException {
        long start = client.clock().monotonicNanos();
        int failures = 0;
        while (client.clock().monotonicNanos() - start < START_TIMEOUT.toNanos()) {
            Thread.sleep(POLL.toMillis());
            if (!haveBooted()) {
                continue;
            }
            ClusterSnapshot cluster = ClusterSnapshot.read(client, client.nameServers(), false);
            if (cluster.roster().views().isEmpty() && ++failures == MAX_FAILED_QUERIES) {
                // The servers run and are not just slow, so they require credentials.
                return 0;
            }
            for (BrokerGroup group : cluster.replicated()) {
                List<Replica> healthy = group.replicas().stream()
                        .filter(replica -> replica.problem() == null && Boolean.TRUE.equals(replica.inSync()))
                        .toList();
                for (Replica replica : healthy) {
                    if (healthy.size() >= layout.nodes() && replica.role() == Replica.Role.MASTER) {
                        String address = replica.address();
                        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
                    }
                }
            }
        }
        line.getErr().println("pharos: warning: the replicas are not in sync yet; run 'pharos doctor'");
        return 0;
    }

    private boolean haveBooted() throws IOException {
        boolean all = true;
        for (int node = 1; node <= processes.size(); node++) {
            boolean alive = processes.get(node - 1).isAlive();
            String output =
                    UTF_8.decode(ByteBuffer.wrap(Files.readAllBytes(log(node)))).toString();
            if (!alive) {
                String cause = output.lines()
                        .filter(text -> text.startsWith("pharos: "))
                        .reduce((first, second) -> second)
                        .map(text -> text.substring("pharos: ".length()))
                        .orElse("it has ended");
                throw new IOException("node " + node + ": " + cause + "; its log is " + log(node));
            }
            for (String text : output.lines().toList()) {
                if (text.startsWith(GRPC_LINE)) {
                    grpcEndpoints.put(node, text.substring(GRPC_LINE.length()));
                } else if (text.startsWith(HTTP_LINE)) {
                    httpUrls.put(node, text.substring(HTTP_LINE.length()));
                }
            }
            all &= output.contains("The broker[");
        }
        return all;
    }

    /** Prints the nodes, and from now on reports each one that ends. */
    void printNodes(int masterPort) {
        for (int node = 1; node <= processes.size(); node++) {
            int number = node;
            Process process = processes.get(node - 1);
            line.getOut()
                    .println(
                            "node " + node + "        pid " + process.pid() + "  name server " + layout.nameServer(node)
                                    + "  broker " + layout.host() + ":" + layout.brokerPort(node)
                                    + "  gRPC " + grpcEndpoints.getOrDefault(node, "unknown")
                                    + (layout.brokerPort(node) == masterPort ? "  (master)" : ""));
            line.getOut().println("  HTTP        " + httpUrls.getOrDefault(node, "unknown"));
            var unused = process.onExit()
                    .thenRunAsync(
                            () -> reportEnd(number, process),
                            CompletableFuture.delayedExecutor(REPORT_DELAY_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private void reportEnd(int node, Process process) {
        if (!stopping) {
            String again = arguments.stream().map(NodeProcesses::forShell).collect(Collectors.joining(" "));
            line.getOut()
                    .println("Node " + node + " (pid " + process.pid() + ") has ended with code " + process.exitValue()
                            + ". Restart it in another terminal, in this directory:\n  pharos " + again + " --node "
                            + node);
        }
    }

    /** A value of {@code --set} may be a secret, but the user has typed it on this terminal. */
    private static String forShell(String word) {
        return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Stops all nodes at once, so that no master waits for a successor. */
    void stop() {
        stopping = true;
        processes.forEach(process -> process.toHandle().destroy());
        CompletableFuture.allOf(processes.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        processes.forEach(Process::destroyForcibly);
    }
}
