package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.fixture.ServerProcess;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts and stops a server process on a data directory with corrupt files. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class CorruptStartTest {

    @TempDir
    private Path directory;

    @Test
    void corruptFilesAreMovedAsideLoggedAndReplacedByOlderGenerations() throws Exception {
        Files.writeString(directory.resolve("kvConfig.json"), "{\"configTable\":{\"ns\":{\"k\":");
        Files.writeString(
                directory.resolve("kvConfig.json.gen-7"), sealed("{\"configTable\":{\"ns\":{\"k\":\"older\"}}}"));
        Files.writeString(directory.resolve("live.gen-2"), "garbage");
        Files.writeString(directory.resolve("live.gen-1"), sealed("waitSecondsForService=7\n"));
        Files.writeString(directory.resolve("routes.gen-3"), "");

        try (ServerProcess server = nameServer("--data", directory.toString())) {
            List<String> log = server.untilReady();

            assertThat(log)
                    .anySatisfy(line -> assertThat(line)
                            .contains("kv file corrupt", "kvConfig.json.damaged-1", "used=[" + directory)
                            .contains("kvConfig.json.gen-7"))
                    .anySatisfy(line ->
                            assertThat(line).contains("live configuration corrupt", "live.damaged-1", "live.gen-1"))
                    .anySatisfy(line -> assertThat(line)
                            .contains("live configuration applied key=[waitSecondsForService] value=[7]"))
                    .anySatisfy(line -> assertThat(line).contains("route snapshot corrupt", "routes.damaged-1"));
            assertThat(directory.resolve("kvConfig.json.damaged-1")).hasContent("{\"configTable\":{\"ns\":{\"k\":");
            assertThat(directory.resolve("live.damaged-1")).hasContent("garbage");
            assertThat(directory.resolve("routes.damaged-1")).isEmptyFile();
            assertThat(server.stop()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
            assertThat(server.errors()).isEmpty();
        }
    }

    @Test
    void unreadableRouteSnapshotDoesNotFailStartup() throws Exception {
        Files.createDirectories(directory.resolve("routes.gen-1").resolve("inside"));

        try (ServerProcess server = nameServer("--data", directory.toString())) {
            assertThat(server.untilReady())
                    .anySatisfy(line -> assertThat(line)
                            .contains("route snapshot unusable", "routes.gen-1", "make it readable or move it away"));
            assertThat(server.stop()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
        }
    }

    @Test
    void secondServerOnTheSameDirectoryFailsWithTheApacheExitCode() throws Exception {
        try (ServerProcess first = nameServer("--data", directory.toString())) {
            first.untilReady();
            try (ServerProcess second = nameServer("--data", directory.toString())) {
                assertThat(second.end()).isEqualTo(255);
                assertThat(second.errors())
                        .containsExactly("pharos: name server not started: data directory " + directory
                                + " is in use by another name server; stop it or give another directory with --data");
            }
        }
    }

    private static ServerProcess nameServer(String... flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("nameserver", "--listen", "127.0.0.1:0"));
        arguments.addAll(List.of(flags));
        return new ServerProcess(arguments);
    }

    /** A file generation as the server writes it, with a CRC-32C checksum. */
    private static String sealed(String content) {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return String.format("pharos-generation 1 crc32c=%08x length=%d\n%s", crc.getValue(), bytes.length, content);
    }
}
