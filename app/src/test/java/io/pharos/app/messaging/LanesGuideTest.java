package io.pharos.app.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.Main;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of docs/applications/lanes.md in a shell, against two broker groups. */
@Tag(Tags.INTEGRATION)
class LanesGuideTest {
    @Test
    void killedCanaryLosesNothing(@TempDir Path directory) throws Exception {
        String[] blocks =
                Files.readString(Path.of("../docs/applications/lanes.md")).split("```(sh)?", -1);
        String script = blocks[1] + blocks[3];
        Path launcher = Files.writeString(
                directory.resolve("pharos"),
                "#!/bin/sh\nexec '" + System.getProperty("java.home")
                        + "/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + Main.class.getName()
                        + " \"$@\" --timeout 60s\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a");
            cluster.startBroker("b");
            Path output = directory.resolve("output");
            ProcessBuilder shell = new ProcessBuilder("sh", "-ec", "trap 'kill $stable $canary || true' EXIT" + script)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            shell.environment()
                    .putAll(Map.of(
                            "PATH",
                            directory + ":" + System.getenv("PATH"),
                            "CLASSPATH",
                            System.getProperty("java.class.path"),
                            "NAMESRV_ADDR",
                            cluster.addresses()));
            Process process = shell.start();
            try {
                assertThat(process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0)
                        .as(Files.readString(output))
                        .isTrue();
            } finally {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
            System.out.println(Files.readString(output));

            assertThat(output).content().containsPattern("billing-canary +50% +open");
            assertThat(Files.readAllLines(directory.resolve("canary.txt")))
                    .hasSizeBetween(20, 700)
                    .doesNotHaveDuplicates();
            assertThat(Files.readAllLines(directory.resolve("stable.txt")))
                    .hasSizeBetween(2_300, 2_980)
                    .doesNotHaveDuplicates();
        }
    }
}
