package io.pharos.app.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.Cli;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands whose name server address is that of something else. */
@Tag(Tags.INTEGRATION)
class WrongPortTest {

    @Test
    void commandSaysWhatListensThere(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            int metrics = TestPorts.reserve();
            String broker =
                    cluster.startBroker("a", "metricsPort=" + metrics).ref().address();
            String nobody = "127.0.0.1:" + TestPorts.reserve();

            assertThat(cluster.fails("topic list -n " + broker)).contains(broker + " is a broker");
            assertThat(cluster.fails("doctor -n 127.0.0.1:" + metrics)).contains(metrics + " serves HTTP");
            assertThat(cluster.fails("topic list -n " + nobody)).contains("no answer from name server " + nobody);
            Environment plain = new Environment(Map.of(), InputStream.nullInputStream(), false, false);
            assertThat(Cli.run(plain, "produce orders hello --timeout 1s -n " + nobody)
                            .err())
                    .contains("no name server listens at " + nobody);
        }
    }
}
