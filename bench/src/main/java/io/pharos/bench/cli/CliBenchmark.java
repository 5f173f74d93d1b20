package io.pharos.bench.cli;

import com.google.common.io.Closer;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times commands, each in a new process, against the same local servers. */
@Command(name = "cli", description = "Commands beside their equivalents in mqadmin. The warm-up is in rounds.")
public final class CliBenchmark extends Benchmark {
    private static final List<Pair> COMMANDS = List.of(
            new Pair("cluster", "clusterList", "broker-a"),
            new Pair("topic list", "topicList", "orders"),
            new Pair("topic update orders -q 8", "updateTopic -c DefaultCluster -t orders", "updated|success"),
            new Pair("group describe billing", "consumerProgress -g billing", "orders"));

    @Option(names = "--baseline", description = "the launcher of another Pharos build, which takes turns too")
    private @Nullable Path baseline;

    /** mqadmin exits with 0 when it fails, so the output of both commands must contain the pattern {@code expected}. */
    private record Pair(String pharos, String mqadmin, String expected) {}

    private record Tool(String label, Path launcher, Function<Pair, String> arguments) implements Subject {}

    public CliBenchmark() {
        super(1, "commands");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        String address = opened.register(new PharosSystem(pharos(), Map.of("brokerName", "broker-a")))
                .address();
        call(pharos(), "topic create orders", address);
        call(pharos(), "topic create %RETRY%billing --queues 1", address);
        call(pharos(), "group create billing", address);
        call(pharos(), "group reset billing --topic orders --to earliest --yes", address);
        List<Tool> tools = new ArrayList<>(List.of(new Tool("Pharos", pharos(), Pair::pharos)));
        if (baseline != null) {
            tools.add(new Tool("Baseline", root.resolve(baseline), Pair::pharos));
        }
        if (!withoutPeers) {
            tools.add(new Tool(
                    "mqadmin", root.resolve("testing/interop/peers/stock"), pair -> "mqadmin " + pair.mqadmin));
        }
        for (Pair pair : COMMANDS) {
            runner.compare(pair.pharos, tools, WarmUp.rounds(warmUp, 0), (tool, turn) -> {
                long start = System.nanoTime();
                String output = call(tool.launcher, tool.arguments.apply(pair), address);
                double millis = (System.nanoTime() - start) / 1e6;
                if (!Pattern.compile(pair.expected).matcher(output).find()) {
                    throw new IOException(tool.label + " did not print " + pair.expected + ":\n" + output);
                }
                return Map.of("ms", millis);
            });
        }
    }

    private static String call(Path launcher, String arguments, String nameServer) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "NAMESRV_ADDR=" + nameServer, launcher.toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        return Processes.run(command);
    }
}
