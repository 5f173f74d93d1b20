package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.examples.OrderedEvents;
import io.pharos.examples.Quickstart;
import io.pharos.examples.Replay;
import io.pharos.junit.PharosExtension;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs each example in a JVM that has only the client's own dependencies. */
@Tag(Tags.INTEGRATION)
class ExamplesTest {
    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension()
            .withSetting("autoCreateTopicEnable", "true")
            .withTopic("clicks", 1, Map.of("queue.type", "BatchCQ"));

    private static final String BATCHES = "src/test/resources/projects/Batches.java";

    @TempDir
    Path directory;

    @Test
    void examplesPrintWhatTheySentAndExit() throws Exception {
        assertThat(run(Quickstart.class.getName())).containsExactly("hello");
        assertThat(errors()).doesNotContain("Unsafe");
        assertThat(run(OrderedEvents.class.getName())).containsExactly("created", "paid", "shipped");
        assertThat(run(Replay.class.getName())).containsExactly("login", "login");
    }

    /** Later Java releases will deny both by default. */
    @Test
    void batchTopicIsReadWithoutUnsafeNativeCodeAndWarnings() throws Exception {
        assertThat(run("--sun-misc-unsafe-memory-access=deny", "--illegal-native-access=deny", BATCHES))
                .containsExactly("500");
        assertThat(errors()).doesNotContain("WARNING");
    }

    private String errors() throws IOException {
        return Files.readString(directory.resolve("err"));
    }

    private List<String> run(String... optionsAndProgram) throws Exception {
        String classPath =
                Files.readString(Path.of("../../examples/target/classpath.txt")) + ":../../examples/target/classes";
        assertThat(classPath)
                .doesNotContain(
                        "logback",
                        "micrometer",
                        "opentelemetry",
                        "prometheus",
                        "lz4",
                        "/server/",
                        "/broker/",
                        "/store/");
        Path out = directory.resolve("out");
        ProcessBuilder java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath)
                .redirectOutput(out.toFile())
                .redirectError(directory.resolve("err").toFile());
        java.command().addAll(List.of(optionsAndProgram));
        java.command().add(PHAROS.nameServer());
        Process process = java.start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES))
                    .as("exits by itself")
                    .isTrue();
            assertThat(process.exitValue()).as("%s", errors()).isZero();
            return Files.readAllLines(out);
        } finally {
            process.destroyForcibly();
        }
    }
}
