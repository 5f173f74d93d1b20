package io.pharos.interop.peer;

import static org.awaitility.Awaitility.await;

import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the real {@code ./pharos standalone} script, in a directory that is prepared with the classes under test. */
public final class Standalone implements AutoCloseable {
    private static final Pattern NAME_SERVER = Pattern.compile("(?m)^name server +(\\S+)");
    private static final Pattern BROKER = Pattern.compile("(?m)^broker +(\\S+)");
    private static final Pattern METRICS = Pattern.compile("metrics +(http\\S+)");

    private final ChildJvm child;

    private Standalone(ChildJvm child) {
        this.child = child;
    }

    static Standalone start(Path home, String classpath, List<String> options) {
        try {
            Path lib = Files.createDirectories(home.resolve("app/target/pharos/lib"));
            int number = 0;
            for (String entry : classpath.split(":", -1)) {
                number++;
                Files.createSymbolicLink(lib.resolve(number + ".jar"), Path.of(entry));
            }
            Files.createFile(lib.resolveSibling("built"));
            Path script = Files.copy(Path.of("../..", "pharos"), home.resolve("pharos"));
            List<String> line = List.of(
                    "env",
                    "PHAROS_JAVA_OPTS=" + String.join(" ", ChildJvm.QUICK_START),
                    "bash",
                    script.toString(),
                    "standalone",
                    "--port",
                    Integer.toString(TestPorts.reserve()),
                    "--broker-port",
                    Integer.toString(TestPorts.reserve()),
                    "--data",
                    home.resolve("store").toString());
            return new Standalone(ChildJvm.start(
                    home, Stream.concat(line.stream(), options.stream()).toList(), true));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare " + home, e);
        }
    }

    /** Waits until it prints that it is ready. */
    public Standalone awaitGreeting() {
        await("the greeting")
                .atMost(Duration.ofMinutes(2))
                .failFast("it has ended; see " + child.directory(), () -> !child.isAlive())
                .until(() -> output().contains("Ctrl-C stops."));
        return this;
    }

    /** What it has printed. */
    public String output() {
        try {
            return Files.readString(child.directory().resolve("output.log"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the output", e);
        }
    }

    /** The printed address of the name server. */
    public String nameServer() {
        return address(NAME_SERVER);
    }

    /** The printed address of the broker. */
    public String broker() {
        return address(BROKER);
    }

    /** The gRPC endpoint, or "off". */
    public String grpc() {
        return address(Pattern.compile("(?m)^  gRPC +(\\S+)"));
    }

    private String address(Pattern line) {
        return line.matcher(output()).results().findFirst().orElseThrow().group(1);
    }

    /** The printed metrics URLs. */
    public List<String> metrics() {
        return METRICS.matcher(output())
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }

    /** Stops it as Ctrl-C does, and returns its exit code. */
    public int stop() {
        child.terminate();
        return child.process().exitValue();
    }

    @Override
    public void close() {
        child.close();
    }
}
