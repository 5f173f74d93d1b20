package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.OutsideProject;
import io.pharos.junit.PharosExtension;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Gradle and Maven resolve the client beside other clients that bring lz4-java, and it compresses with their version. */
@Tag(Tags.INTEGRATION)
class BuildToolsTest {
    private static final Path PROJECT = Path.of("src/test/resources/projects/neighbors");
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    @RegisterExtension
    static final PharosExtension PHAROS =
            new PharosExtension().withTopic("gradle").withTopic("maven");

    @TempDir
    Path directory;

    @Test
    void gradle() throws Exception {
        Prerequisites.requirePrograms("the resolution with Gradle", "gradle");
        try (OutsideProject project = new OutsideProject(PROJECT, directory)) {
            run(
                    "gradle",
                    "--no-daemon",
                    "--quiet",
                    "-Dorg.gradle.jvmargs=-XX:+UseSerialGC " + QUICK_START,
                    "-Dmaven.repo.local=" + OutsideProject.REPOSITORY,
                    "-Ppharos=" + project.version,
                    "help");

            assertSends("gradle");
        }
    }

    @Test
    void maven() throws Exception {
        try (OutsideProject project = new OutsideProject(PROJECT, directory)) {
            project.build(
                    "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath",
                    "-Dmdep.outputFile=src/classpath.txt");

            assertSends("maven");
        }
    }

    private void assertSends(String topic) throws Exception {
        String classPath = Files.readString(directory.resolve("src/classpath.txt"));
        assertThat(classPath).containsOnlyOnce("/lz4-java-");

        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        assertThat(run(java, QUICK_START, "-cp", classPath, "Send.java", PHAROS.nameServer(), topic))
                .contains("received 10000");
    }

    private String run(String... command) throws Exception {
        Path log = directory.resolve("output.log");
        int exitCode = new ProcessBuilder(command)
                .directory(directory.resolve("src").toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(exitCode).as("%s", Files.readString(log)).isZero();
        return Files.readString(log);
    }
}
