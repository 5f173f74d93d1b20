package io.pharos.broker.core.statelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApacheLogEndTest {
    /** Never change the stored texts. */
    @ParameterizedTest
    @CsvSource({"9223372036854775807, 500", "300, 300"})
    void storedEndKeepsItsMeaningAndDoesNotGrowWithTheLog(String stored, long expected, @TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("apache-log-end");
        GenerationalFile.sealed(file, 2, FileOps.system()).write(stored.getBytes(StandardCharsets.US_ASCII));
        for (long logEnd : List.of(500L, 900L)) {
            ApacheLogEnd end = new ApacheLogEnd(file, FileOps.system());
            end.load(logEnd);
            assertThat(end.covers(expected - 1)).isTrue();
            assertThat(end.covers(expected)).isFalse();
        }
    }
}
