package io.pharos.app.drain;

import io.pharos.admin.internal.drain.DrainOptions;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** The options that affect the verdict of {@code drain} and {@code drain status}. */
final class VerdictOptions {
    @Option(
            names = "--ignore-group",
            paramLabel = "GROUP",
            split = ",",
            description = "Does not wait for this group. Repeatable.")
    private Set<String> groups = new TreeSet<>();

    @Option(
            names = "--ignore-topic",
            paramLabel = "TOPIC",
            split = ",",
            description = "Does not wait for this topic to be consumed. Repeatable.")
    private Set<String> topics = new TreeSet<>();

    @Option(
            names = "--ignore-endpoint",
            paramLabel = "HOST:PORT",
            description = "Does not wait for the gRPC or HTTP clients that use this endpoint. Repeatable.")
    private Set<String> endpoints = new TreeSet<>();

    @Option(
            names = "--quiet-period",
            paramLabel = "DURATION",
            description =
                    "For Apache RocketMQ brokers: how long no producer may have written. Must exceed the clients' route refresh interval. Default: 35s.")
    private Duration quietPeriod = DrainOptions.DEFAULT_QUIET_PERIOD;

    DrainOptions get(boolean handover, boolean force) {
        return new DrainOptions(handover, force, groups, topics, quietPeriod, endpoints);
    }
}
