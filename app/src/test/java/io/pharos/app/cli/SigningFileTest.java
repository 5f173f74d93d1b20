package io.pharos.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.auth.Credential;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SigningFileTest {
    @Test
    void followsARotationAndOutlastsAnUnusableFile(@TempDir Path directory) throws IOException {
        String content = "{\"credentials\": [{\"accessKey\": \"console\", \"secretKey\": \"the-secret-number-1\"}]}";
        Path path = Files.writeString(Files.createTempFile(directory, "credentials", ".json"), content);
        ManualClock clock = new ManualClock();
        SigningFile file = new SigningFile(path, clock);

        for (String next : List.of(content.replace('1', '2'), "{")) {
            Files.writeString(path, next);
            clock.advance(Duration.ofSeconds(1));
            assertThat(file.current())
                    .usingRecursiveComparison()
                    .isEqualTo(new Credential("console", "the-secret-number-2"));
        }
    }
}
