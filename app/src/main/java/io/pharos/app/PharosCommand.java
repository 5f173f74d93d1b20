package io.pharos.app;

import io.pharos.app.cli.Environment;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The root command. Without a subcommand it prints the help. */
@Command(
        name = "pharos",
        description = "A message queue that speaks Apache RocketMQ's protocols. To begin, run 'pharos standalone'.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionCommand.class,
        exitCodeOnInvalidInput = ServerRun.BAD_OPTION)
final class PharosCommand implements Callable<Integer>, Environment.Provider {
    private final Environment environment;

    @Spec
    private @Nullable CommandSpec spec;

    PharosCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Environment environment() {
        return environment;
    }

    @Override
    public Integer call() {
        CommandLine line = VersionCommand.lineOf(spec);
        line.usage(line.getErr());
        return ServerRun.BAD_OPTION;
    }
}
