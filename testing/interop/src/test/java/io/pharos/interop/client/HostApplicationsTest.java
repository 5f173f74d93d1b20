package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.OutsideProject;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client and the JUnit extension run with the versions of their dependencies that other people's builds select. */
@Tag(Tags.INTEGRATION)
class HostApplicationsTest {
    private static final String OLDEST_NETTY = "4.1.65.Final";
    private static final String PASSED = "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0";

    @TempDir
    Path directory;

    /** Without a BOM, Maven mixes the versions of Prometheus and Netty that each dependency asks for. */
    @Test
    void plainProjectPassesItsTestWithOtherDependenciesFirst() throws Exception {
        try (OutsideProject project = new OutsideProject("junit", directory)) {
            project.edit(
                    "<dependencies>",
                    "<dependencies>"
                            + dependency("io.micrometer:micrometer-registry-prometheus:1.15.12", "")
                            + dependency("io.netty:netty-all:" + OLDEST_NETTY, "")
                            + dependency("org.apache.rocketmq:rocketmq-client:4.9.7", ""));

            assertThat(project.build("test")).contains(PASSED);
        }
    }

    /** With a BOM, the class path has no class of a newer Netty's core. */
    @Test
    void projectPassesItsTestOnTheOldestNettyAndJunit5() throws Exception {
        String bom = dependency("io.netty:netty-bom:" + OLDEST_NETTY, "<type>pom</type><scope>import</scope>");
        try (OutsideProject project = new OutsideProject("junit", directory)) {
            project.edit("<version>6.1.3<", "<version>5.10.5<")
                    .edit(
                            "<dependencies>",
                            "<dependencyManagement><dependencies>" + bom
                                    + "</dependencies></dependencyManagement><dependencies>");

            assertThat(project.build("test")).contains(PASSED);
        }
    }

    private static String dependency(String coordinates, String more) {
        return coordinates.replaceFirst(
                "(.*):(.*):(.*)",
                "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>" + more
                        + "</dependency>");
    }
}
