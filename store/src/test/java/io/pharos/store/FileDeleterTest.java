package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.store.internal.file.FileDeleter;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDeleterTest {
    @TempDir
    private Path folder;

    @Test
    void noMoreThanAStepIsFreedAtOnce() throws Exception {
        FileDeleter remains = new FileDeleter();
        for (String name : new String[] {"a", "b"}) {
            try (RandomAccessFile file =
                    new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
                file.setLength(2 * FileDeleter.STEP_BYTES + 1);
            }
            remains.add(folder.resolve(name));
        }
        assertThat(remains.reclaim()).isFalse();
        assertThat(folder.resolve("a")).hasSize(FileDeleter.STEP_BYTES + 1);
        assertThat(remains.reclaim()).isFalse();
        assertThat(folder.resolve("a")).hasSize(1);
        assertThat(remains.reclaim()).isTrue();
        assertThat(folder.resolve("a")).doesNotExist();
        assertThat(folder.resolve("b")).hasSize(2 * FileDeleter.STEP_BYTES + 1);
        Files.delete(folder.resolve("b"));
        assertThat(remains.reclaim()).isTrue();
        assertThat(remains.reclaim()).isFalse();
        assertThat(folder).isEmptyDirectory();
    }
}
