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

/** Random programs on brokers without replicas, checked against a model of the manual. See design/testing.md. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class GeneratedUserTest {
    @TempDir
    Path directory;

    @Test
    void singleBrokerKeepsItsPromises() {
        new Search(getClass(), Topology.SINGLE, directory).run(12);
    }

    @Test
    void twoBrokerGroupsKeepTheirPromises() {
        new Search(getClass(), Topology.TWO_GROUPS, directory).run(3);
    }

    @TestFactory
    Stream<DynamicTest> fixedDisagreementsStayFixed() {
        return Regressions.tests(directory, Topology.SINGLE, Topology.TWO_GROUPS);
    }
}
