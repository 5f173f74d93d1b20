package io.pharos.interop.peer;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One process that runs many {@code pharos} commands of a build, as a script without a terminal would. Not thread-safe. */
public final class CommandRunner {
    private static final int SECONDS = 180;

    private final AgentProcess agent;
    private final Path directory;

    /** What a command has returned and printed. */
    public record Result(int exitCode, String out, String err) {}

    /** Starts the process, which ends with the lab. */
    public CommandRunner(Lab lab, String classpath, String nameServer) {
        directory = lab.home("commands");
        ChildJvm child = ChildJvm.start(
                new ChildJvm.Launch(
                        directory,
                        classpath
                                + File.pathSeparator
                                + Path.of("target", "test-classes").toAbsolutePath(),
                        List.of("-Xmx256m", "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider"),
                        "io.pharos.interop.agent.CommandAgent",
                        List.of(nameServer)),
                false);
        agent = new AgentProcess(lab.keep(child, child::close));
    }

    /** The commands' working directory. */
    public Path directory() {
        return directory;
    }

    /** Starts a command with a text as its standard input. */
    public void start(String input, List<String> arguments) {
        agent.order(
                SECONDS,
                Stream.concat(Stream.of("start", input), arguments.stream()).toList());
    }

    /** Waits for the latest command that nobody has waited for. */
    public Result await() {
        List<String> words = agent.order(SECONDS, List.of("wait"));
        return new Result(Integer.parseInt(words.get(0)), words.get(1), words.get(2));
    }

    /** Runs a command without input. */
    public Result run(List<String> arguments) {
        start("", arguments);
        return await();
    }
}
