package io.pharos.suite.internal;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * What a test does when the machine lacks a program or a privilege. It fails in CI, which is wherever the environment variable {@code
 * CI} is set. Elsewhere it prints a line that {@code ./verify} repeats at its end.
 */
public final class Prerequisites {
    private Prerequisites() {}

    /** For a test that continues without this part. */
    public static void reportMissing(String subject, String reason) {
        String message =
                "NOT TESTED: " + subject + ", because " + reason.strip().replaceAll("\\s+", " ");
        if (!System.getenv().getOrDefault("CI", "").isEmpty()) {
            throw new AssertionError(message + "; CI must run every test");
        }
        System.out.println(message);
    }

    /** Skips the test unless the condition holds. */
    public static void require(boolean available, String subject, String reason) {
        if (!available) {
            reportMissing(subject, reason);
            Assumptions.abort(reason);
        }
    }

    /** Skips the test unless all these programs are on the PATH. */
    public static void requirePrograms(String subject, String... programs) {
        List<String> missing =
                Stream.of(programs).filter(program -> !isOnPath(program)).toList();
        require(missing.isEmpty(), subject, "the PATH lacks " + missing);
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }
}
