package io.pharos.suite.internal.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A JVM that runs the test classes of one module, one at a time. {@link ForkMain} is its other end. */
final class Fork {
    private static final int EXIT_SECONDS = 30;

    private final Process process;
    private final BufferedWriter commands;
    private final BufferedReader responses;
    private final Path reports;
    private final Path errors;

    /** Starts it with a JUnit tag expression, and with system properties in the form {@code -Dkey=value}. */
    Fork(BuiltModule module, Variant variant, String tags, List<String> properties) throws IOException {
        reports = Files.createDirectories(module.reports());
        errors = Files.createTempFile(reports, "jvm-", ".log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("@" + module.jvmOptions());
        if (variant == Variant.NIO) {
            command.add("-Dio.netty.transport.noNative=true");
        }
        command.addAll(properties);
        command.addAll(List.of("-cp", classPath(module), ForkMain.class.getName(), reports.toString(), tags));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(module.directory().toFile())
                .redirectError(errors.toFile());
        if (variant == Variant.FUZZ) {
            builder.environment().put("JAZZER_FUZZ", "1");
            builder.environment().put("JAZZER_MAX_DURATION", fuzzDuration(properties));
        }
        process = builder.start();
        commands = process.outputWriter(UTF_8);
        responses = process.inputReader(UTF_8);
    }

    private static String fuzzDuration(List<String> properties) {
        return properties.stream()
                .filter(property -> property.startsWith("-Dfuzz.duration="))
                .map(property -> property.substring(property.indexOf('=') + 1))
                .findFirst()
                .orElse(properties.contains("-Dsoak=true") ? "8m" : "5s");
    }

    /** Not every module depends on this one and on JUnit's launcher. */
    private static String classPath(BuiltModule module) {
        Stream<String> own = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.contains("pharos-suite") || entry.contains("junit-platform-launcher"))
                .map(entry -> Path.of(entry).toAbsolutePath().toString());
        return String.join(
                File.pathSeparator,
                Stream.concat(module.classPath().stream(), own).distinct().toList());
    }

    /** Runs a class, and returns its lines for the console. If the JVM ends instead, the class has failed. */
    List<String> run(TestClass test, String reportName) throws IOException {
        List<String> lines = new ArrayList<>();
        if (send(String.join(" ", test.name(), reportName, test.methods()))) {
            for (String line = responses.readLine(); line != null; line = responses.readLine()) {
                // Processes that a test starts may write to the same pipe.
                if (line.endsWith(ForkMain.DONE)) {
                    return lines;
                } else if (line.startsWith(ForkMain.PRINT)) {
                    lines.add(line.substring(ForkMain.PRINT.length()));
                }
            }
        }
        ClassReport report = new ClassReport(reportName);
        report.fail("JVM", "the JVM ended with code " + process.onExit().join().exitValue() + "; see " + errors);
        report.write(reports, 0, 0);
        return report.lines(0);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    private boolean send(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
            return true;
        } catch (IOException ended) {
            return false;
        }
    }

    void close() throws InterruptedException {
        if (!send(ForkMain.EXIT) || !process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
