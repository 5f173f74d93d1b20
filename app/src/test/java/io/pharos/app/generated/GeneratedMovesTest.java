package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random drains, added groups, changes of queues and restarts keep the order of keys. See design/testing.md. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class GeneratedMovesTest {
    @Test
    void keysKeepTheirOrder(@TempDir Path directory) {
        new Search(getClass(), Topology.TWO_GROUPS, directory).run(3, Generator::moves);
    }

    @Test
    void keysKeepTheirOrderOverHttp(@TempDir Path directory) {
        new Search(getClass(), Topology.ELECTED, directory).run(2, Generator::overHttp);
    }
}
