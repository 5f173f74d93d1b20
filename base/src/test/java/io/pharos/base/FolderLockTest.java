package io.pharos.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderLockTest {
    @TempDir
    private Path directory;

    @Test
    void rejectedAttemptDoesNotReleaseTheLock() throws Exception {
        try (FolderLock first = FolderLock.take(directory)) {
            assertThat(first).isNotNull();
            assertThat(takenByAnotherProcess()).isFalse();

            assertThat(FolderLock.take(directory)).isNull();

            assertThat(takenByAnotherProcess()).isFalse();
            assertThat(FolderLock.take(directory)).as("refused again").isNull();
        }
        assertThat(takenByAnotherProcess()).isTrue();
        try (FolderLock next = FolderLock.take(directory)) {
            assertThat(next).isNotNull();
        }
    }

    @Test
    void aLockOutlivesGarbageCollections() throws Exception {
        try (FolderLock first = FolderLock.take(directory)) {
            assertThat(first).isNotNull();
            System.gc();
            assertThat(FolderLock.take(directory)).isNull();
        }
    }

    private boolean takenByAnotherProcess() throws Exception {
        Process other = OtherJvm.of(Taker.class, directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
        assertThat(output).isIn("true", "false");
        return Boolean.parseBoolean(output);
    }

    /** The other process: prints whether it could lock the directory, and exits. */
    static final class Taker {
        private Taker() {}

        public static void main(String[] args) throws IOException {
            try (FolderLock lock = FolderLock.take(Path.of(args[0]))) {
                System.out.println(lock != null);
            }
        }
    }
}
