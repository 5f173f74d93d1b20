package io.pharos.store.file;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run that is killed leaves its files as they are, so the next run is a second object on the same directory. */
class IntactMarkTest {
    @TempDir
    private Path root;

    private Path bootId;

    @BeforeEach
    void boot() throws IOException {
        bootId = Files.writeString(root.resolve("boot_id"), "first\n");
        Files.writeString(root.resolve("abort"), "1");
    }

    private IntactMark run() {
        return new IntactMark(root, bootId);
    }

    @Test
    void killInTheSameBootLosesNothingUnlessTheLogIsShorter() {
        IntactMark killed = run();
        killed.set(10, false);
        killed.advance(70);
        killed.advance(60);

        IntactMark next = run();

        assertThat(next.proves(70)).isTrue();
        assertThat(next.proves(69)).isFalse();
        assertThat(run().proves(70)).as("after a run that has not set the mark").isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAFlushedLogSurvivesAReboot(boolean isFlushed) throws IOException {
        run().set(10, isFlushed);
        Files.writeString(bootId, "second\n");

        assertThat(run().proves(10)).isEqualTo(isFlushed);
    }

    @Test
    void copyProvesNothing() throws IOException {
        run().set(10, true);
        Path copy = Files.copy(root.resolve("abort"), root.resolve("copy"), COPY_ATTRIBUTES);
        Files.move(copy, root.resolve("abort"), REPLACE_EXISTING);

        assertThat(run().proves(10)).isFalse();
    }

    @Test
    void clearedMarkProvesNothing() {
        IntactMark killed = run();
        killed.set(10, false);
        killed.clear();
        killed.advance(20);

        assertThat(run().proves(20)).isFalse();
    }

    @Test
    void systemWithoutABootIdProvesNothing() throws IOException {
        Files.delete(bootId);
        run().set(10, false);

        assertThat(run().proves(10)).isFalse();
    }

    /** Never change the layout. */
    @Test
    void storedMarkKeepsItsMeaning() throws IOException {
        Map<String, Object> abort = Files.readAttributes(root.resolve("abort"), "unix:dev,ino,ctime");
        String lines = "first\n{ctime=" + abort.get("ctime") + ", dev=" + abort.get("dev") + ", ino=" + abort.get("ino")
                + "}\n";
        Files.writeString(root.resolve("intact"), "\0\0\0\0\0\0\1\0" + lines);

        IntactMark next = run();

        assertThat(next.proves(256)).isTrue();
        assertThat(next.proves(255)).isFalse();
    }
}
