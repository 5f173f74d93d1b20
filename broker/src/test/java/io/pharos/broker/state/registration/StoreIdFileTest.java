package io.pharos.broker.state.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreIdFileTest {
    @TempDir
    private Path directory;

    private String load(String stored) throws IOException {
        Files.writeString(directory.resolve("store-id"), stored);
        return StoreIdFile.load(directory, FileOps.system());
    }

    @Test
    void storedIdKeepsItsMeaning() throws IOException {
        assertThat(load("0123456789abcdef\n")).isEqualTo("0123456789abcdef");
    }

    @Test
    void newIdOutlastsARestart() {
        assertThat(StoreIdFile.load(directory, FileOps.system()))
                .hasSize(16)
                .isEqualTo(StoreIdFile.load(directory, FileOps.system()));
    }

    @Test
    void corruptOrUnwritableFileGivesNoId() throws IOException {
        assertThat(load("0123")).isNull();
        assertThat(StoreIdFile.load(directory.resolve("store-id/no-directory"), FileOps.system()))
                .isNull();
    }
}
