package io.pharos.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.controller.ControllerList;
import io.pharos.protocol.internal.replication.Wire;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads a list of controllers as a log entry, a snapshot and a file of an earlier build have it. Never regenerate them.
 */
class StoredRosterTest {
    private static final Path STORED = Path.of("src/test/resources/roster");
    private static final ControllerList EXPECTED =
            new ControllerList(3, new TreeMap<>(Map.of("n1", "host2:9878", "n3", "host4:9878")));

    private static ByteBuffer read(String file) throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(STORED.resolve(file)));
    }

    @Test
    void entryAndSnapshotHaveTheRosterAndNoGroup() throws IOException {
        ControllerState replayed = new ControllerState();
        replayed.apply(Wire.decode("entry", read("entry"), ControllerState.Entry::read));
        ControllerState restored = new ControllerState();
        restored.restore(read("snapshot"));

        for (ControllerState state : List.of(replayed, restored)) {
            assertThat(state.roster()).isEqualTo(EXPECTED);
            assertThat(state.all()).isEmpty();
        }
    }

    @Test
    void fileOverridesTheConfiguration(@TempDir Path directory) throws IOException {
        Files.copy(STORED.resolve("roster.gen-1"), directory.resolve("roster.gen-1"));
        Voters configured = new Voters("g", "n1", new TreeMap<>(Map.of("n1", "host2:9878")), 1);

        assertThat(new CurrentControllers(configured, directory.resolve("roster"))
                        .voters()
                        .addresses())
                .isEqualTo(EXPECTED.addresses());
    }
}
