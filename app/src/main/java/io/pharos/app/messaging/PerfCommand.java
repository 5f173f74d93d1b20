package io.pharos.app.messaging;

import io.pharos.app.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code pharos perf}. */
@Command(
        name = "perf",
        description = "Measures throughput and latency with the Java client.",
        subcommands = {PerfProduceCommand.class, PerfConsumeCommand.class})
public final class PerfCommand extends CommandGroup {}
