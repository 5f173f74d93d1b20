package io.pharos.interop.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs programs from the PATH. */
final class Programs {
    private Programs() {}

    /** The output includes standard error. */
    record Result(int code, String output) {
        String succeed() {
            assertThat(code).as("%s", output).isZero();
            return output;
        }

        String fail() {
            assertThat(code).as("%s", output).isNotZero();
            return output;
        }
    }

    static Result run(String... command) {
        return run(new ProcessBuilder(command));
    }

    static Result run(ProcessBuilder builder) {
        try {
            Process process = builder.redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static Process start(ProcessBuilder builder, Path log) throws IOException {
        return builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    static void kill(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    /** An empty directory that keeps a test's logs after it has ended. */
    static Path directory(String test) throws IOException {
        Path directory = Path.of("target", "deploy", test).toAbsolutePath();
        run("rm", "-rf", directory.toString()).succeed();
        return Files.createDirectories(directory);
    }
}
