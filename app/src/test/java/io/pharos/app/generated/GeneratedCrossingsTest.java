package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crosses the kinds of group with the kinds of waiting message and with an operator's steps, on two broker groups. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class GeneratedCrossingsTest {
    @Test
    void changesOfGroupsLoseNothing(@TempDir Path directory) {
        new Search(getClass(), Topology.TWO_GROUPS, directory).run(8, Generator::crossings);
    }
}
