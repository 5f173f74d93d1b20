package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.file.FileDeleter;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDeleterTest {
    @TempDir
    private Path directory;

    @Test
    void noMoreThanAStepIsFreedAtOnce() throws Exception {
        FileDeleter deleter = new FileDeleter();
        for (String name : new String[] {"a", "b"}) {
            try (RandomAccessFile file =
                    new RandomAccessFile(directory.resolve(name).toFile(), "rw")) {
                file.setLength(2 * FileDeleter.STEP_BYTES + 1);
            }
            deleter.add(directory.resolve(name));
        }
        assertThat(deleter.reclaim()).isFalse();
        assertThat(directory.resolve("a")).hasSize(FileDeleter.STEP_BYTES + 1);
        assertThat(deleter.reclaim()).isFalse();
        assertThat(directory.resolve("a")).hasSize(1);
        assertThat(deleter.reclaim()).isTrue();
        assertThat(directory.resolve("a")).doesNotExist();
        assertThat(directory.resolve("b")).hasSize(2 * FileDeleter.STEP_BYTES + 1);
        Files.delete(directory.resolve("b"));
        assertThat(deleter.reclaim()).isTrue();
        assertThat(deleter.reclaim()).isFalse();
        assertThat(directory).isEmptyDirectory();
    }
}
