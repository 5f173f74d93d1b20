package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of api.md as typed. */
@Tag(Tags.INTEGRATION)
@Timeout(300)
class ApiGuideTest {
    private static final Pattern PROGRAM = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void provisionsEmbeddedServersTwice() throws Exception {
        int port = TestPorts.reserve();
        String address = "127.0.0.1:" + port;
        Process servers = start("Embedded", directory.resolve("data").toString(), "" + port, "" + TestPorts.reserve());
        try (PharosAdmin admin = PharosAdmin.connect(address)) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.topics().describe("TBW102"));
        }

        assertThat(output("Provision", start("Provision", address))).contains("lag 0");
        try (PharosClient client =
                PharosClient.builder(address).requestTimeout(TIMEOUT).connect()) {
            client.producer().sendTimeout(TIMEOUT).start().send(Message.of("orders", "one"));
        }
        assertThat(output("Provision", start("Provision", address))).contains("lag 1");

        servers.getOutputStream().write("\n".getBytes(UTF_8));
        servers.getOutputStream().flush();
        assertThat(output("Embedded", servers)).contains("connect to " + address);
    }

    private Process start(String name, String... arguments) throws IOException {
        String source = PROGRAM.matcher(Files.readString(Path.of("../docs/applications/api.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains("class " + name))
                .findFirst()
                .orElseThrow();
        Path file = Files.writeString(directory.resolve(name + ".java"), source);
        Process process = ServerProcess.startLogged(directory.resolve(name + ".log"), file.toString(), arguments);
        processes.add(process);
        return process;
    }

    /** Waits for a program, which must exit with 0. */
    private String output(String name, Process process) throws Exception {
        int code = process.waitFor();
        String output = Files.readString(directory.resolve(name + ".log"));
        assertThat(code).as(output).isZero();
        return output;
    }
}
