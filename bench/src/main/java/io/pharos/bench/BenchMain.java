package io.pharos.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command line of the benchmark; {@code bench/run} builds and calls it. */
@Command(
        name = "bench/run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures Pharos and the original in turns on this machine.")
public final class BenchMain implements Callable<Integer> {
    private static final String NAME_SERVER_WORKLOADS =
            "route-8x32,route-64x1,route-scaling,poll-8x32,echo-64x1,echo-per-broker,heartbeat,register-same-bytes,"
                    + "register-same-topics,register-deflated,register-one-changed,storm,watch,probe,paired,memory,start,idle";
    private static final String BROKER_WORKLOADS =
            "start,idle,send-1x1,send-16x8,batch-16x8,pull-4,deliver-1000,deliver-5000,groups,sync-16x8,crash";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--sizes", split = ",", description = "brokers x topics (default: ${DEFAULT-VALUE})")
    private List<String> sizes = List.of("10x100", "16x2000", "32x10000");

    @Option(names = "--broker", description = "measures brokers instead of name servers; without sizes")
    private boolean broker;

    @Option(
            names = "--works",
            split = ",",
            description = {
                "what to run (default: all)",
                "name servers: " + NAME_SERVER_WORKLOADS,
                "brokers: " + BROKER_WORKLOADS
            })
    private Set<String> works = Set.of();

    @Option(names = "--servers", split = ",", description = "original,pharos in the order of their turns")
    private List<String> servers = List.of("original", "pharos");

    @Option(names = "--rounds", description = "timed runs per server and work (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one timed run (default: ${DEFAULT-VALUE})")
    private int seconds = 4;

    @Option(names = "--warm-up", description = "seconds before the first round (default: ${DEFAULT-VALUE})")
    private int warmUp = 8;

    @Option(names = "--steady", description = "seconds of re-registrations in the memory run (default: 60)")
    private int steadySeconds = 60;

    @Option(
            names = "--log-mib",
            description = "messages in a broker's log when it is killed (default: ${DEFAULT-VALUE})")
    private int logMib = 2048;

    @Option(names = "--jvm", split = " ", description = "JVM options of every server (default: ${DEFAULT-VALUE})")
    private List<String> jvmOptions = List.of("-Xms256m", "-Xmx2g");

    @Option(names = "--quick", description = "one short round: shows that it works, proves nothing")
    private boolean quick;

    @Option(names = "--pharos", description = "start script of the Pharos to be measured (default: ./pharos)")
    private @Nullable Path pharos;

    @Option(names = "--original", required = true, hidden = true)
    private Path originalClassPath = Path.of("");

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    /** Exits 0 if all measurements finished and all responses were correct. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new BenchMain()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        List<String> known = List.of((broker ? BROKER_WORKLOADS : NAME_SERVER_WORKLOADS).split(",", -1));
        Set<String> chosen = works.isEmpty() ? Set.copyOf(known) : works;
        for (String workload : chosen) {
            if (!known.contains(workload)) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "there is no work " + workload + "; there are " + String.join(", ", known));
            }
        }
        List<Server.Kind> kinds = servers.stream()
                .map(name -> Server.Kind.valueOf(name.toUpperCase(Locale.ROOT)))
                .toList();
        NameServerSuite.Options options = new NameServerSuite.Options(
                kinds,
                chosen,
                quick ? 1 : rounds,
                quick ? 1 : seconds,
                quick ? 1 : warmUp,
                quick ? 3 : steadySeconds,
                new Server.Launcher(jvmOptions, originalClassPath, pharos == null ? root.resolve("pharos") : pharos));
        if (broker) {
            brokers(options);
        } else {
            nameServers(options);
        }
        return 0;
    }

    private void brokers(NameServerSuite.Options options) throws IOException {
        BrokerSuite suite = new BrokerSuite(options, quick ? logMib / 10 : logMib);
        suite.starts();
        suite.messages();
        publishBrokers(suite.results());
        suite.sync();
        publishBrokers(suite.results());
        suite.crash();
        publishBrokers(suite.results());
    }

    private void nameServers(NameServerSuite.Options options) throws IOException {
        List<ClusterLayout> layouts = sizes.stream().map(ClusterLayout::parse).toList();
        NameServerSuite suite = new NameServerSuite(options);
        suite.starts();
        suite.floor(layouts);
        for (ClusterLayout layout : layouts) {
            suite.steady(layout);
            publish(suite.results());
        }
        suite.routeScaling();
        ClusterLayout largest = layouts.get(layouts.size() - 1);
        suite.storm(largest);
        suite.memory(largest);
        publish(suite.results());
        suite.watch();
        publish(suite.results());
        suite.probe();
        suite.paired(layouts.get(0));
        publish(suite.results());
        suite.idle();
        publish(suite.results());
    }

    private void publishBrokers(List<Measured> fresh) throws IOException {
        if (quick) {
            return;
        }
        Path file = root.resolve("bench/results/broker.csv");
        Results results = Results.read(file).with(fresh);
        results.write(file);
        Files.writeString(root.resolve("bench/results/broker.md"), new BrokerReport(results).markdown());
    }

    private void publish(List<Measured> fresh) throws IOException {
        if (quick) {
            return;
        }
        Path file = root.resolve("bench/results/measurements.csv");
        Results results = Results.read(file).with(fresh);
        results.write(file);
        Files.writeString(root.resolve("bench/results/results.md"), new Report(results).markdown());
        Files.writeString(root.resolve("bench/results/nameserver.svg"), new Plot(results).svg());
    }
}
