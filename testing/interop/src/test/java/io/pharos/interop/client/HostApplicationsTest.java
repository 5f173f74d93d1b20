package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.OutsideProject;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client and the JUnit extension run with the versions of their dependencies that other people's builds select. */
@Tag(Tags.INTEGRATION)
class HostApplicationsTest {
    @TempDir
    Path directory;

    /** Without a BOM, Maven mixes the versions of Prometheus and Netty that each dependency asks for. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.micrometer:micrometer-registry-prometheus:1.15.12",
                "org.apache.rocketmq:rocketmq-client:4.9.7",
                "io.netty:netty-all:4.1.65.Final"
            })
    void plainProjectPassesItsTestWithAnotherDependencyFirst(String coordinates) throws Exception {
        String dependency =
                "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>"
                        .formatted((Object[]) coordinates.split(":", -1));
        try (OutsideProject project = new OutsideProject("junit", directory)) {
            assertThat(project.edit("<dependencies>", "<dependencies>" + dependency)
                            .build("test"))
                    .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
        }
    }
}
