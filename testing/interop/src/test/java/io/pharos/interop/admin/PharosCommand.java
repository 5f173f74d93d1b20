package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** Runs command lines as an operator types them, with the name server in the environment. */
record PharosCommand(Lab lab, NameServer nameServer) {
    /** The exit code of a command, and both its output streams. */
    record Run(int exitCode, String output) {
        String succeeded() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }

        String failed() {
            assertThat(exitCode).as(output).isOne();
            return output;
        }
    }

    ChildJvm start(String line) {
        // The default timeout is too short for a loaded test machine.
        List<String> words = List.of((line + " --timeout=60s").split(" +", -1));
        assertThat(words.get(0)).isEqualTo("pharos");
        return lab.pharos(List.of("env", "NAMESRV_ADDR=" + nameServer.address()), words.subList(1, words.size()));
    }

    Run run(String line) throws IOException {
        ChildJvm command = start(line);
        await(line).atMost(Duration.ofMinutes(5)).until(() -> !command.isAlive());
        return new Run(
                command.exitCode(),
                Files.readString(command.directory().resolve("errors.log"))
                        + Files.readString(command.directory().resolve("output.log")));
    }
}
