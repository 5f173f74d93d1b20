package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Topology;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The programs of {@link GeneratedUserTest} on masters that are elected or promoted, whose rules for offsets differ. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class GeneratedFailoverTest {
    @TempDir
    Path directory;

    @Test
    void electedGroupKeepsItsPromises() {
        new Search(getClass(), Topology.ELECTED, directory).run(3);
    }

    @Test
    void twoRegionsKeepTheirPromises() {
        new Search(getClass(), Topology.TWO_REGIONS, directory).run(2);
    }

    @TestFactory
    Stream<DynamicTest> fixedDisagreementsStayFixed() {
        return Regressions.tests(directory, Topology.ELECTED, Topology.TWO_REGIONS);
    }
}
