package io.pharos.interop.peer;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last release without feature levels, built from the git history and cached under {@code target}. */
public final class PreviousBuild {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousBuild.class);
    private static final String COMMIT = "e28083e";
    private static final Path ROOT = Path.of("target", "previous-" + COMMIT).toAbsolutePath();
    private static final Path LOG_FILE = ROOT.resolve("build.log");
    private static final String MAVEN = "mvn -B -ntp -Punchecked -Dmaven.test.skip -pl app -am package";

    private PreviousBuild() {}

    /** Its class path; empty without the history. The first call builds it. */
    public static Optional<String> classpath() throws IOException, InterruptedException {
        Path built = ROOT.resolve("built");
        if (!Files.exists(built)) {
            Files.createDirectories(ROOT);
            if (!succeeds("git -C ../../.. archive -o \"$PWD/source.tar\" " + COMMIT)) {
                LOG.warn("NOT TESTED: upgrades from the previous release; the git history lacks commit {}", COMMIT);
                return Optional.empty();
            }
            if (!succeeds("tar xf source.tar && (" + MAVEN + " --offline || " + MAVEN + ")")) {
                throw new IOException("the previous release was not built; see " + LOG_FILE);
            }
            Files.createFile(built);
        }
        try (Stream<Path> files = Files.list(ROOT.resolve("app/target/pharos/lib"))) {
            return Optional.of(files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator)));
        }
    }

    private static boolean succeeds(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(LOG_FILE.toFile());
        builder.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (given, added) -> given + " " + added);
        Process process = builder.start();
        try {
            return process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
