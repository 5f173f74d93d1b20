package io.pharos.interop.peer;

import static org.awaitility.Awaitility.await;

import io.pharos.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the peers of pop and gRPC in a lab. */
public final class PopPeers {
    /**
     * An option of {@link #java}. After the default of 3 s the client repeats a send, which is then stored twice, and a
     * client whose first settings come late never recovers.
     */
    public static final String LONG_TIMEOUT = "-Drequest.millis=30000";

    private final Lab lab;
    private @Nullable Path nodeProject;

    public PopPeers(Lab lab) {
        this.lab = lab;
    }

    /** The released gRPC client for Java. */
    public GrpcClient java(String endpoint, String... options) {
        return new GrpcClient(startJava(
                "target/test-classes", "io.pharos.interop.agent.GrpcAgent", endpoint, false, List.of(options)));
    }

    /** The released gRPC client for Node.js. It signs if an access key and a secret key are given. */
    public GrpcClient node(String endpoint, String... credential) {
        return new GrpcClient(startNode("agent.js", endpoint, false, credential));
    }

    /** Runs the Java example, and returns its output. */
    public String javaExample(String endpoint) throws IOException, InterruptedException {
        return outputOf(startJava(
                "../../examples/target/classes", "io.pharos.examples.GrpcQuickstart", endpoint, true, List.of()));
    }

    /** Runs {@code GrpcExtensionAgent} with an application's class path: the SDK, and none of the server's gRPC libraries. */
    public String extensionExample() throws IOException, InterruptedException {
        String classpath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(
                        entry -> !entry.matches(
                                ".*/(io/grpc|io/perfmark|com/google/(protobuf|guava|code/gson)|rocketmq-proto|netty-codec-http2?)/.*"))
                .sorted(Comparator.comparing(entry -> !entry.contains("rocketmq-client-java")))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
        ChildJvm child = ChildJvm.start(
                new ChildJvm.Launch(
                        lab.home("grpc-extension"),
                        classpath,
                        List.of(),
                        "io.pharos.interop.agent.GrpcExtensionAgent",
                        List.of()),
                true);
        return outputOf(lab.keep(child, child::close));
    }

    /** Runs the Node.js example, and returns its output. */
    public String nodeExample(String endpoint) throws IOException, InterruptedException {
        return outputOf(startNode("quickstart.js", endpoint, true));
    }

    /** Runs the type check and the linter on the JavaScript sources. */
    public void checkNodeSources() {
        ChildJvm.run("npm", "--prefix", nodeProject().toString(), "run", "check");
    }

    /** Starts Apache RocketMQ's remoting consumer in the broker's mode. The result lists {@code body|retries|mode}. */
    public Supplier<List<String>> remotingConsumer(String nameServer, String group, String topic) {
        ChildJvm child = lab.agent("pop", "io.pharos.interop.agent.PopAgent", List.of(nameServer, group, topic));
        AgentProcess agent = new AgentProcess(lab.keep(child, child::close));
        return () -> agent.order(60, List.of("seen"));
    }

    /** Starts {@code SteadyGrpcAgent}. */
    public DeferredClient steadyGrpcClient(String endpoint, String... options) {
        return new DeferredClient(startJava(
                "target/test-classes", "io.pharos.interop.agent.SteadyGrpcAgent", endpoint, false, List.of(options)));
    }

    /** Starts {@code SteadyRemotingAgent}. */
    public DeferredClient steadyRemotingClient(String nameServer) {
        ChildJvm child = lab.agent("steady", "io.pharos.interop.agent.SteadyRemotingAgent", List.of(nameServer));
        return lab.keep(new DeferredClient(child), child::kill);
    }

    /** Starts Apache RocketMQ's proxy for the lab's cluster, and returns its gRPC endpoint. */
    public String proxy(String nameServer) throws IOException {
        return proxy(nameServer, "");
    }

    /** The same with further members of its JSON file, each followed by a comma. */
    public String proxy(String nameServer, String members) throws IOException {
        return proxy(nameServer, members, TestPorts.reserve());
    }

    /** The same with its port for remoting clients, which take it for their name server. */
    public String proxy(String nameServer, String members, int remotingPort) throws IOException {
        Path home = lab.home("proxy");
        int port = TestPorts.reserve();
        Path config =
                Files.writeString(home.resolve("proxy.json"), """
                {"enableTopicMessageTypeCheck": false, %s "rocketMQClusterName": "lab", "namesrvAddr": "%s", "grpcServerPort": %d, "remotingListenPort": %d,
                 "localServeAddr": "127.0.0.1"}
                """.formatted(members, nameServer, port, remotingPort));
        ChildJvm child = ChildJvm.start(
                new ChildJvm.Launch(
                        home,
                        Files.readString(Path.of("peers/proxy-5.5.0/target/classpath.txt"))
                                .trim(),
                        List.of("-Xmx512m"),
                        "org.apache.rocketmq.proxy.ProxyStartup",
                        List.of("-pc", config.toString(), "-pm", "cluster")),
                true);
        lab.keep(child, child::close);
        await("the proxy")
                .atMost(Duration.ofMinutes(3))
                .failFast("it has ended; see " + home, () -> !child.isAlive())
                .until(() -> Files.readString(home.resolve("output.log")).contains("startup successfully"));
        return "127.0.0.1:" + port;
    }

    ChildJvm startJava(String classes, String main, String endpoint, boolean toFile, List<String> options) {
        String jar = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.contains("rocketmq-client-java"))
                .findFirst()
                .orElseThrow();
        return startJava(jar, classes, main, endpoint, toFile, options);
    }

    ChildJvm startJava(String jar, String classes, String main, String endpoint, boolean toFile, List<String> options) {
        String classpath = jar + File.pathSeparator + Path.of(classes).toAbsolutePath();
        ChildJvm child = ChildJvm.start(
                new ChildJvm.Launch(
                        lab.clientPrefix(), lab.home("grpc-java"), classpath, options, main, List.of(endpoint)),
                toFile);
        return lab.keep(child, child::close);
    }

    ChildJvm startNode(String script, String endpoint, boolean toFile, String... arguments) {
        Path home = lab.home("grpc-node");
        // The client writes its log below the home directory.
        List<String> line = new ArrayList<>(List.of(
                "env", "HOME=" + home, "node", nodeProject().resolve(script).toString(), endpoint));
        line.addAll(List.of(arguments));
        ChildJvm child = ChildJvm.start(home, line, toFile);
        return lab.keep(child, child::close);
    }

    private synchronized Path nodeProject() {
        if (nodeProject == null) {
            Path project = lab.home("node-project");
            for (String file : List.of(
                    "peers/grpc-node/package.json",
                    "peers/grpc-node/package-lock.json",
                    "peers/grpc-node/agent.js",
                    "peers/grpc-node/application.js",
                    "../../examples/grpc-node/quickstart.js")) {
                try {
                    Files.copy(Path.of(file), project.resolve(Path.of(file).getFileName()));
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
            ChildJvm.run(
                    "npm", "--prefix", project.toString(), "ci", "--prefer-offline", "--ignore-scripts", "--no-audit");
            nodeProject = project;
        }
        return nodeProject;
    }

    private static String outputOf(ChildJvm child) throws IOException, InterruptedException {
        if (!child.process().waitFor(2, TimeUnit.MINUTES) || child.process().exitValue() != 0) {
            throw new IllegalStateException("the example did not end well; see " + child.directory());
        }
        return Files.readString(child.directory().resolve("output.log"));
    }
}
