package io.pharos.broker.replication.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.FileOps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the file {@code replication/controllers} of an earlier build. Never regenerate it. */
class StoredControllersTest {
    private static final String FILE = "controllers.gen-1";

    @Test
    void learnedControllersComeBeforeTheConfiguredOnes(@TempDir Path directory) throws IOException {
        Files.copy(Path.of("src/test/resources/replication", FILE), directory.resolve(FILE));

        assertThat(new LearnedControllers(directory, FileOps.system()).before(List.of("host1:9878", "host2:9878")))
                .containsExactly("host2:9878", "host4:9878", "host1:9878");
        assertThat(new LearnedControllers(directory, FileOps.system()).before(List.of("host1:9878", "host2:9878")))
                .hasSize(3);
        assertThat(new LearnedControllers(directory, FileOps.system()).before(List.of("staging:9878")))
                .containsExactly("staging:9878");
    }
}
