package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoDirectoryTest {
    @Test
    void deletesOnlyWhatKilledDemosHaveLeft(@TempDir Path parent) throws IOException {
        Path usersStore = Files.createDirectories(parent.resolve("pharos-demo-1/broker"));
        Path killed =
                Files.createDirectories(parent.resolve("pharos-demo-2/broker")).getParent();
        Files.createFile(killed.resolve("deleted-when-the-demo-ends"));
        Files.createSymbolicLink(killed.resolve("link"), usersStore.getParent());

        try (DemoDirectory running = DemoDirectory.create(parent)) {
            assertThat(killed).doesNotExist();
            DemoDirectory.create(parent).close();
            assertThat(running.path()).isNotEmptyDirectory();
        }

        assertThat(parent.toFile().list()).containsExactly("pharos-demo-1");
        assertThat(usersStore).exists();
    }
}
