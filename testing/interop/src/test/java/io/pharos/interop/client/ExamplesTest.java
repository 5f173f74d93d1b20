package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.examples.OrderedEvents;
import io.pharos.examples.Quickstart;
import io.pharos.examples.Replay;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each example in a JVM that has only the client's own dependencies. */
@Tag(Tags.INTEGRATION)
class ExamplesTest {
    @TempDir
    Path directory;

    @Test
    void examplesPrintWhatTheySentAndExit() throws Exception {
        String classPath =
                Files.readString(Path.of("../../examples/target/classpath.txt")) + ":../../examples/target/classes";
        assertThat(classPath)
                .doesNotContain(
                        "logback", "micrometer", "opentelemetry", "prometheus", "/server/", "/broker/", "/store/");
        try (Lab lab = new Lab(ExamplesTest.class)) {
            NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
            lab.broker(BrokerSpec.master("a", server.address())
                            .as(Broker.Kind.PHAROS)
                            .with("autoCreateTopicEnable", "true"))
                    .awaitRegistered(server);

            assertThat(run(classPath, Quickstart.class, server)).containsExactly("hello");
            assertThat(run(classPath, OrderedEvents.class, server)).containsExactly("created", "paid", "shipped");
            assertThat(run(classPath, Replay.class, server)).containsExactly("login", "login");
        }
    }

    private List<String> run(String classPath, Class<?> example, NameServer server) throws Exception {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        example.getName(),
                        server.address())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES))
                    .as("exits by itself")
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(err)).isZero();
            return Files.readAllLines(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
