package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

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

/** A server process as the user starts and stops it, on a data folder in which files are damaged. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class DamagedStartTest {

    @TempDir
    private Path folder;

    @Test
    void damagedFilesAreSetAsideAndSaidAndOlderGoodOnesUsed() throws Exception {
        Files.writeString(folder.resolve("kvConfig.json"), "{\"configTable\":{\"ns\":{\"k\":");
        Files.writeString(
                folder.resolve("kvConfig.json.gen-7"), sealed("{\"configTable\":{\"ns\":{\"k\":\"older\"}}}"));
        Files.writeString(folder.resolve("live.gen-2"), "garbage");
        Files.writeString(folder.resolve("live.gen-1"), sealed("waitSecondsForService=7\n"));
        Files.writeString(folder.resolve("routes.gen-3"), "");

        try (ServerProcess server = nameServer("--data", folder.toString())) {
            List<String> log = server.untilReady();

            assertThat(log)
                    .anySatisfy(line -> assertThat(line)
                            .contains("kv file corrupt", "kvConfig.json.damaged-1", "used=[" + folder)
                            .contains("kvConfig.json.gen-7"))
                    .anySatisfy(line ->
                            assertThat(line).contains("live configuration corrupt", "live.damaged-1", "live.gen-1"))
                    .anySatisfy(line -> assertThat(line)
                            .contains("live configuration applied key=[waitSecondsForService] value=[7]"))
                    .anySatisfy(line -> assertThat(line).contains("warm-start copy corrupt", "routes.damaged-1"));
            assertThat(folder.resolve("kvConfig.json.damaged-1")).hasContent("{\"configTable\":{\"ns\":{\"k\":");
            assertThat(folder.resolve("live.damaged-1")).hasContent("garbage");
            assertThat(folder.resolve("routes.damaged-1")).isEmptyFile();
            assertThat(server.stop()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
            assertThat(server.errors()).isEmpty();
        }
    }

    @Test
    void routesThatCannotBeReadAtAllDoNotStopTheStart() throws Exception {
        Files.createDirectories(folder.resolve("routes.gen-1").resolve("inside"));

        try (ServerProcess server = nameServer("--data", folder.toString())) {
            assertThat(server.untilReady())
                    .anySatisfy(line -> assertThat(line)
                            .contains("warm-start copy unusable", "routes.gen-1", "make it readable or move it away"));
            assertThat(server.stop()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
        }
    }

    @Test
    void aSecondServerOnTheSameFolderEndsWithOneLineAndTheOriginalsCode() throws Exception {
        try (ServerProcess first = nameServer("--data", folder.toString())) {
            first.untilReady();
            try (ServerProcess second = nameServer("--data", folder.toString())) {
                assertThat(second.end()).isEqualTo(255);
                assertThat(second.errors())
                        .containsExactly("pharos: name server not started: data directory " + folder
                                + " is in use by another name server; stop it or give another directory with --data");
            }
        }
    }

    private static ServerProcess nameServer(String... flags) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("nameserver", "--listen", "127.0.0.1:0"));
        arguments.addAll(List.of(flags));
        return new ServerProcess(arguments);
    }

    /** A generation as the server writes it; the checksum is that of CRC-32C. */
    private static String sealed(String content) {
        byte[] bytes = content.getBytes(StandardCharsets.UTF_8);
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return String.format("pharos-generation 1 crc32c=%08x length=%d\n%s", crc.getValue(), bytes.length, content);
    }
}
