package io.pharos.bench.queue;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** RabbitMQ nodes with an Erlang port mapper of their own. All of them listen only on loopback. */
final class RabbitNodes implements AutoCloseable {
    private final Path launcher;
    private final Path home = Files.createTempDirectory("bench-rabbitmq-");
    private final int mapperPort = Machine.freePort();
    private final Process mapper;
    private final List<Integer> ports = new ArrayList<>();
    private final List<Process> nodes = new ArrayList<>();

    /** {@code launcher} is {@code rabbitmq-server}. Erlang must be in the same directory or on the PATH. */
    RabbitNodes(Path launcher, int count) throws IOException {
        this.launcher = launcher.toAbsolutePath();
        Path beside = this.launcher.resolveSibling("epmd");
        mapper = Processes.server(
                        List.of(
                                Files.isExecutable(beside) ? beside.toString() : "epmd",
                                "-address",
                                "127.0.0.1",
                                "-port",
                                Integer.toString(mapperPort)),
                        home.resolve("epmd.log"))
                .start();
        Files.writeString(home.resolve("enabled_plugins"), "[].\n");
        for (int id = 0; id < count; id++) {
            ports.add(Machine.freePort());
            Files.write(
                    home.resolve(id + ".conf"),
                    List.of(
                            "listeners.tcp.1 = 127.0.0.1:" + ports.get(id),
                            "cluster_formation.peer_discovery_backend = classic_config",
                            "cluster_formation.classic_config.nodes.1 = " + name(0)));
            nodes.add(start(id));
            awaitNode(id);
        }
    }

    /** Returns the first {@code rabbitmq-server} on the PATH. */
    static Path findLauncher() throws IOException {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, "rabbitmq-server"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("rabbitmq-server is not on the PATH; install it, for example from"
                        + " conda-forge, or name it with --rabbitmq"));
    }

    private static String name(int id) {
        return "bench" + id + "@localhost";
    }

    private Process start(int id) throws IOException {
        ProcessBuilder builder = Processes.server(List.of(launcher.toString()), home.resolve(id + ".log"));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("RABBITMQ_") || name.startsWith("ERL_"));
        environment.merge("PATH", String.valueOf(launcher.getParent()), (old, own) -> own + File.pathSeparator + old);
        environment.put("HOME", home.toString());
        environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        environment.put("ERL_EPMD_PORT", Integer.toString(mapperPort));
        // These flags also reach the helper nodes that RabbitMQ starts.
        environment.put("ERL_AFLAGS", "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}");
        environment.put("RABBITMQ_NODENAME", name(id));
        environment.put("RABBITMQ_DIST_PORT", Integer.toString(Machine.freePort()));
        environment.put("RABBITMQ_CONF_ENV_FILE", home.resolve("env.conf").toString());
        environment.put("RABBITMQ_CONFIG_FILE", home.resolve(id + ".conf").toString());
        environment.put(
                "RABBITMQ_ADVANCED_CONFIG_FILE", home.resolve("advanced.config").toString());
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE", home.resolve("enabled_plugins").toString());
        environment.put("RABBITMQ_MNESIA_BASE", home.resolve("data" + id).toString());
        environment.put("RABBITMQ_LOG_BASE", home.resolve("logs").toString());
        return builder.start();
    }

    private void awaitNode(int id) throws IOException {
        long start = System.nanoTime();
        while (true) {
            try {
                connect(id).close();
                return;
            } catch (IOException notYet) {
                String problem = "RabbitMQ did not start; see " + home;
                if (!nodes.get(id).isAlive()) {
                    throw new IOException(problem, notYet);
                }
                Machine.requireInTime(start, problem);
                Machine.pause(Duration.ofMillis(250));
            }
        }
    }

    Connection connect(int id) throws IOException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(ports.get(id));
        factory.setAutomaticRecoveryEnabled(false);
        try {
            return factory.newConnection();
        } catch (TimeoutException slow) {
            throw new IOException("RabbitMQ did not respond", slow);
        }
    }

    /** The Erlang machines, which are the children of the start scripts. */
    List<Long> pids() {
        return nodes.stream()
                .flatMap(Process::descendants)
                .filter(process -> process.info().command().orElse("").endsWith("beam.smp"))
                .map(ProcessHandle::pid)
                .toList();
    }

    /** Restarts the first node with none of its files in the page cache. */
    long restartCold() throws IOException {
        nodes.get(0).destroy();
        nodes.get(0).onExit().join();
        Machine.evict(home.resolve("data0"));
        long startNanos = System.nanoTime();
        nodes.set(0, start(0));
        awaitNode(0);
        return startNanos;
    }

    @Override
    public void close() throws IOException {
        for (Process node : nodes) {
            node.descendants().toList().forEach(ProcessHandle::destroyForcibly);
            node.onExit().join();
        }
        Processes.kill(mapper);
        Machine.deleteTree(home);
    }
}
