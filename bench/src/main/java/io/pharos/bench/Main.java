package io.pharos.bench;

import io.pharos.bench.access.AccessBenchmark;
import io.pharos.bench.baseline.BaselineBenchmark;
import io.pharos.bench.broker.BrokerBenchmark;
import io.pharos.bench.cli.CliBenchmark;
import io.pharos.bench.client.ClientBenchmark;
import io.pharos.bench.client.ExpiryBenchmark;
import io.pharos.bench.client.FailuresBenchmark;
import io.pharos.bench.console.ConsoleBenchmark;
import io.pharos.bench.deferred.DeferredBenchmark;
import io.pharos.bench.deferred.TimersBenchmark;
import io.pharos.bench.developer.DeveloperBenchmark;
import io.pharos.bench.http.HttpBenchmark;
import io.pharos.bench.nameserver.NameServerBenchmark;
import io.pharos.bench.pop.MoveBenchmark;
import io.pharos.bench.pop.PopBenchmark;
import io.pharos.bench.push.PushBenchmark;
import io.pharos.bench.queue.GrpcBenchmark;
import io.pharos.bench.queue.KeysBenchmark;
import io.pharos.bench.queue.QueueBenchmark;
import io.pharos.bench.replication.ReplicationBenchmark;
import io.pharos.bench.spring.SpringBenchmark;
import io.pharos.bench.steady.SteadyBenchmark;
import io.pharos.bench.tier.TierBenchmark;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code bench/run}. Exits 0 if all measurements finished and all responses were correct. */
@Command(
        name = "bench/run",
        mixinStandardHelpOptions = true,
        subcommands = {
            SteadyBenchmark.class,
            QueueBenchmark.class,
            KeysBenchmark.class,
            MoveBenchmark.class,
            GrpcBenchmark.class,
            HttpBenchmark.class,
            PushBenchmark.class,
            ClientBenchmark.class,
            FailuresBenchmark.class,
            ExpiryBenchmark.class,
            SpringBenchmark.class,
            BrokerBenchmark.class,
            BaselineBenchmark.class,
            ReplicationBenchmark.class,
            PopBenchmark.class,
            DeferredBenchmark.class,
            TimersBenchmark.class,
            DeveloperBenchmark.class,
            TierBenchmark.class,
            NameServerBenchmark.class,
            AccessBenchmark.class,
            CliBenchmark.class,
            ConsoleBenchmark.class
        })
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        // Otherwise protobuf formats a warning for each message that the gRPC generator parses.
        System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        Runtime.getRuntime().addShutdownHook(new Thread(Main::killServers));
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    private static void killServers() {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
    }
}
