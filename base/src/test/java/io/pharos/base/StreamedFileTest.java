package io.pharos.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StreamedFileTest {
    @TempDir
    Path directory;

    private GenerationalFile file() {
        return GenerationalFile.sealed(directory.resolve("state"), 2, FileOps.system());
    }

    private byte[] streamed() throws IOException {
        try (InputStream in = file().openContent(file().verify().source().orElseThrow())) {
            return in.readAllBytes();
        }
    }

    @Test
    void streamedAndWholeFilesShareOneFormat() throws IOException {
        byte[] content = new byte[200_000];
        new Random(1).nextBytes(content);
        file().writeStreamed(out -> out.write(content));
        assertThat(file().load().content().orElseThrow()).isEqualTo(content);

        file().write(new byte[] {1, 2});
        assertThat(streamed()).containsExactly(1, 2);
    }

    @Test
    void corruptGenerationFallsBackToThePreviousOne() throws IOException {
        file().writeStreamed(out -> out.write(1));
        file().writeStreamed(out -> out.write(2));
        Path newest = file().verify().source().orElseThrow();
        byte[] bytes = Files.readAllBytes(newest);
        bytes[bytes.length - 1] = 3;
        Files.write(newest, bytes);

        assertThat(file().verify().problems()).hasSize(1);
        assertThat(streamed()).containsExactly(1);
    }
}
