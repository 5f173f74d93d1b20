package io.pharos.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The archive, installed as docs/start/install.md describes but under a temporary root. Pharos never runs as root. */
final class Installation implements AutoCloseable {
    /** The optimizing compiler only slows down these short-lived processes. */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private static final String NAME = "pharos-" + System.getProperty("pharos.version");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int NOBODY = 65534;

    private final Path root;
    private final Path current;
    private final Path state;
    private final List<Process> processes = new ArrayList<>();

    /** A process and the file that holds its standard output and error. */
    record Command(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        Command awaitOutput(String text) throws IOException {
            await(text).atMost(TIMEOUT).until(() -> !process.isAlive() || output().contains(text));
            assertThat(output()).contains(text);
            return this;
        }

        int exitCode() throws InterruptedException {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("exited")
                    .isTrue();
            return process.exitValue();
        }

        String succeed() throws IOException, InterruptedException {
            assertThat(exitCode()).as("%s", output()).isZero();
            return output();
        }

        int stop() throws InterruptedException {
            process.destroy();
            return exitCode();
        }
    }

    Installation(Path root) throws IOException, InterruptedException {
        this.root = permit(root, "rwxr-xr-x");
        state = permit(Files.createDirectory(root.resolve("state")), "rwxrwxrwx");
        if (isRoot()) {
            Files.setAttribute(state, "unix:uid", NOBODY);
        }
        Path versions = permit(Files.createDirectory(root.resolve("path with spaces")), "rwxr-xr-x");
        Path archive = Path.of("target", NAME + ".tar.gz").toAbsolutePath();
        spawn(List.of("tar", "xzf", archive.toString(), "-C", versions.toString()))
                .succeed();
        current = Files.createSymbolicLink(versions.resolve("current"), Path.of(NAME));
    }

    Path file(String name) {
        return current.resolve(name);
    }

    /** The rest of the line that starts with the prefix. */
    String value(String file, String prefix) throws IOException {
        return Files.readAllLines(file(file)).stream()
                .map(String::strip)
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
    }

    /** Installs a configuration file with every commented key enabled. */
    void configure(String name) throws IOException {
        String text = Files.readString(file("conf/" + name)).replaceAll("(?m)^#(?=\\w)", "");
        permit(Files.writeString(root.resolve(name), relocate(text)), "rw-r--r--");
    }

    Command pharos(String arguments) throws IOException {
        return start("/opt/pharos/current/bin/pharos " + arguments);
    }

    /** Starts a command line whose words are separated by spaces. */
    Command start(String line) throws IOException {
        return start(List.of(), line);
    }

    private Command start(List<String> prefix, String line) throws IOException {
        List<String> words = new ArrayList<>(prefix);
        if (isRoot()) {
            words.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        Stream.of(line.split(" +", -1)).map(this::relocate).forEach(words::add);
        return spawn(words);
    }

    /** Runs a shell script as the user of the test, who stands for root. */
    void runAsAdministrator(String script) throws IOException, InterruptedException {
        spawn(List.of("sh", "-ec", relocate(script))).succeed();
    }

    /** Starts a command line as systemd would, with a file mode mask. */
    Command startWithUmask(String mask, String line) throws IOException {
        return start(List.of("sh", "-c", "umask " + mask + "; exec \"$@\"", "sh"), line);
    }

    private boolean isRoot() throws IOException {
        return Files.getAttribute(root, "unix:uid").equals(0);
    }

    private String relocate(String text) {
        return text.replace("/opt/pharos/current", current.toString())
                .replace("/etc/pharos", root.toString())
                .replace("/var/lib/pharos", state.toString());
    }

    /** Starts a command as the user of the test. */
    Command spawn(List<String> words) throws IOException {
        Path log = root.resolve(processes.size() + ".log");
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(state.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PHAROS_JAVA_OPTS", QUICK_START);
        Process process = builder.start();
        processes.add(process);
        return new Command(process, log);
    }

    private static Path permit(Path path, String permissions) throws IOException {
        return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
