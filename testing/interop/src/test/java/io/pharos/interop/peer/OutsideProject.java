package io.pharos.interop.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A copy of an example project, which Maven builds outside the checkout with the jars and POMs of this build. They are in the local
 * repository under a version of their own until it is closed.
 */
public final class OutsideProject implements AutoCloseable {
    private static final String VERSION = System.getProperty("pharos.version");

    /** The modules that an application can depend on, directly or not. */
    public static final List<String> MODULES = List.of(
            "base",
            "protocol",
            "remoting",
            "store",
            "server",
            "controller",
            "nameserver",
            "broker-core",
            "grpc",
            "broker",
            "client",
            "admin",
            "junit",
            "spring-boot-starter",
            "spring-boot-test");

    public static final Path REPOSITORY =
            Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));

    public final Path directory;
    public final String version = "0.0.0-" + UUID.randomUUID();
    private final List<Path> installed = new ArrayList<>();

    public OutsideProject(String example, Path directory) throws IOException {
        this(Path.of("../..", "examples", example), directory);
    }

    /** Copies the POM and {@code src} of any directory. */
    public OutsideProject(Path source, Path directory) throws IOException {
        this.directory = directory;
        install("pharos", Path.of("../.."));
        // As in a release, the BOM does not inherit the parent's versions of other libraries.
        Path bom = install("pharos-bom", Path.of("../..", "bom")).resolve("pharos-bom-" + version + ".pom");
        Files.writeString(bom, Files.readString(bom).replaceAll("</?parent>|<artifactId>pharos</artifactId>", ""));
        for (String module : MODULES) {
            String artifact = "pharos-" + module;
            Files.copy(
                    jarOf(module),
                    install(artifact, Path.of("../..", module)).resolve(artifact + "-" + version + ".jar"));
        }
        Files.createDirectories(directory);
        try (Stream<Path> files = Files.walk(source.resolve("src"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(source.relativize(file)));
            }
        }
        copyPom(source, directory.resolve("pom.xml"));
    }

    /** The jar of one of the {@link #MODULES}. */
    public static Path jarOf(String module) {
        return Path.of("../..", module, "target", "pharos-" + module + "-" + VERSION + ".jar");
    }

    private Path install(String artifact, Path module) throws IOException {
        Path target = Files.createDirectories(REPOSITORY.resolve(Path.of("io", "pharos", artifact, version)));
        installed.add(target);
        copyPom(module, target.resolve(artifact + "-" + version + ".pom"));
        return target;
    }

    private void copyPom(Path project, Path target) throws IOException {
        String pom = Files.readString(project.resolve("pom.xml"));
        Files.writeString(
                target, pom.replace("${revision}", version).replace(">" + VERSION + "<", ">" + version + "<"));
    }

    /** Replaces a text in the project's POM. */
    public OutsideProject edit(String text, String replacement) throws IOException {
        Path pom = directory.resolve("pom.xml");
        assertThat(Files.readString(pom)).contains(text);
        Files.writeString(pom, Files.readString(pom).replace(text, replacement));
        return this;
    }

    /** Runs Maven, expects success, and returns its output. */
    public String build(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "mvn",
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + REPOSITORY,
                // Other tests may download the same files.
                "-Daether.connector.resumeDownloads=false",
                "-DargLine=" + String.join(" ", ChildJvm.QUICK_START)
                        + " -XX:+UseSerialGC -Drocketmq.log.root=target"));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("maven.log");
        ProcessBuilder maven = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        maven.environment().put("MAVEN_OPTS", String.join(" ", ChildJvm.UNVERIFIED_START) + " -XX:+UseSerialGC");
        maven.environment().keySet().removeAll(List.of("MAVEN_BASEDIR", "MAVEN_PROJECTBASEDIR", "MAVEN_CMD_LINE_ARGS"));
        int exitCode = maven.start().waitFor();
        assertThat(exitCode).as("%s", Files.readString(log)).isZero();
        return Files.readString(log);
    }

    @Override
    public void close() {
        installed.forEach(Lab::remove);
    }
}
