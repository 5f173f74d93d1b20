package io.pharos.interop.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A process with Apache RocketMQ's clients that runs the commands of many callers at once. Thread-safe. */
public final class ApplicationHost {
    private static final String AGENTS = "io.pharos.interop.agent.";
    private static final int COMMAND_SECONDS = 150;
    private static final long POLL_MILLIS = 25;
    private static final List<String> GRPC_OPTIONS = List.of("-Xmx512m", "-Drocketmq.log.level=WARN");

    private final ChildJvm child;
    private final AgentProcess agent;
    private final InputStream ledger;
    private final Consumer<List<String>> deliveries;
    private final StringBuilder unparsed = new StringBuilder();
    private final AtomicLong ids = new AtomicLong();
    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

    private ApplicationHost(ChildJvm child, Consumer<List<String>> deliveries) throws IOException {
        this.child = child;
        this.deliveries = deliveries;
        agent = new AgentProcess(child);
        ledger = Files.newInputStream(child.directory().resolve("events.txt"));
        Thread reader = new Thread(this::follow, "ledger-reader");
        reader.setDaemon(true);
        reader.start();
    }

    /** Starts {@code RemotingApplicationAgent}. {@code deliveries} gets the words of each delivery. */
    public static ApplicationHost remoting(
            Lab lab, Release release, String nameServer, Consumer<List<String>> deliveries) throws IOException {
        return remoting(lab, "RemotingApplicationAgent", release, nameServer, deliveries);
    }

    /** Starts another agent with a remoting client. */
    public static ApplicationHost remoting(
            Lab lab, String agent, Release release, String nameServer, Consumer<List<String>> deliveries)
            throws IOException {
        var home = lab.home("application-" + release);
        ChildJvm child = lab.agent(
                release,
                List.of(),
                home,
                AGENTS + agent,
                List.of(nameServer, home.resolveSibling("offsets").toString()));
        return new ApplicationHost(lab.keep(child, child::close), deliveries);
    }

    /** Starts {@code GrpcApplicationAgent}. */
    public static ApplicationHost grpc(Lab lab, String endpoint, Consumer<List<String>> deliveries) throws IOException {
        return grpc(lab, "GrpcApplicationAgent", endpoint, deliveries);
    }

    /** Starts another agent with the gRPC client for Java. */
    public static ApplicationHost grpc(Lab lab, String agent, String endpoint, Consumer<List<String>> deliveries)
            throws IOException {
        return new ApplicationHost(
                new PopPeers(lab).startJava("target/test-classes", AGENTS + agent, endpoint, false, GRPC_OPTIONS),
                deliveries);
    }

    /** Starts {@code GrpcApplicationAgent} on the client 5.0.7. */
    public static ApplicationHost olderGrpc(Lab lab, String endpoint, Consumer<List<String>> deliveries)
            throws IOException {
        String jar = Path.of("target/peers/rocketmq-client-java-5.0.7.jar")
                .toAbsolutePath()
                .toString();
        return new ApplicationHost(
                new PopPeers(lab)
                        .startJava(
                                jar,
                                "target/test-classes",
                                AGENTS + "GrpcApplicationAgent",
                                endpoint,
                                false,
                                GRPC_OPTIONS),
                deliveries);
    }

    /** Starts the same for Node.js. */
    public static ApplicationHost node(PopPeers peers, String endpoint, Consumer<List<String>> deliveries)
            throws IOException {
        return new ApplicationHost(peers.startNode("application.js", endpoint, false), deliveries);
    }

    /** Starts {@code OperatorAgent} on the latest release. */
    public static ApplicationHost operator(Lab lab, String nameServer) throws IOException {
        ChildJvm child = lab.agent(
                Release.V5_5_1, List.of(), lab.home("operator"), AGENTS + "OperatorAgent", List.of(nameServer));
        return new ApplicationHost(lab.keep(child, child::close), words -> {});
    }

    /** Runs a command, and returns its result. Throws an unchecked exception if it fails. */
    public String run(Object... words) {
        String id = Long.toString(ids.incrementAndGet());
        CompletableFuture<String> result = new CompletableFuture<>();
        pending.put(id, result);
        agent.order(
                COMMAND_SECONDS,
                Stream.concat(Stream.of(id), Stream.of(words).map(String::valueOf))
                        .toList());
        return result.orTimeout(COMMAND_SECONDS, TimeUnit.SECONDS).join();
    }

    public ChildJvm process() {
        return child;
    }

    private void follow() {
        try (ledger) {
            for (boolean wasAlive = true; wasAlive; ) {
                wasAlive = child.isAlive();
                read();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            }
        } catch (IOException failure) {
            pending.values().forEach(result -> result.completeExceptionally(failure));
        }
    }

    private void read() throws IOException {
        unparsed.append(new String(ledger.readAllBytes(), UTF_8));
        int end = unparsed.lastIndexOf("\n") + 1;
        unparsed.substring(0, end).lines().forEach(this::dispatch);
        unparsed.delete(0, end);
    }

    private void dispatch(String line) {
        List<String> words = new ArrayList<>();
        for (String word : line.split(" ", -1)) {
            words.add(URLDecoder.decode(word, UTF_8));
        }
        switch (words.get(1)) {
            case "done" -> pending.remove(words.get(2)).complete(words.get(3));
            case "failed" ->
                pending.remove(words.get(2)).completeExceptionally(new IllegalStateException(words.get(3)));
            default -> deliveries.accept(words.subList(2, words.size()));
        }
    }
}
