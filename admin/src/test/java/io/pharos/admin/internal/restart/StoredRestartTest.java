package io.pharos.admin.internal.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.restart.Permits.Permit;
import io.pharos.admin.internal.restart.RestartStatus.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads the values that an earlier build has stored on the name servers. Never regenerate them. */
class StoredRestartTest {
    private static final Path STORED = Path.of("src/test/resources/restart");

    @Test
    void permitKeepsItsHolderAndExpiry() throws IOException {
        assertThat(Permits.NAMESPACE).isEqualTo("PHAROS_PERMITS");
        String scope = new Server(Server.Role.SLAVE, "broker a", "host1:10911").scope();

        assertThat(Permit.decode("key", Files.readString(STORED.resolve("permit"))))
                .isEqualTo(new Permit("key", scope, "host2:10911", "1798300000000", 1_798_300_120_000L));
    }

    @Test
    void unfinishedRestartKeepsItsSteps() throws IOException {
        assertThat(RestartStatus.NAMESPACE).isEqualTo("PHAROS_RESTART");

        assertThat(RestartStatus.decode(Files.readString(STORED.resolve("status"))))
                .isEqualTo(new RestartStatus(
                        17,
                        RestartStatus.State.FAILED,
                        Instant.parse("2026-12-26T12:00:00Z"),
                        List.of(
                                new Step(new Server(Server.Role.NAMESERVER, "", "host1:9876"), "run-1", true),
                                new Step(
                                        new Server(Server.Role.MASTER, "broker-a", "host2:10911"),
                                        "1798300000000",
                                        false)),
                        "the command exited with 7"));
    }
}
