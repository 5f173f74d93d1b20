package io.pharos.bench.runner;

import com.google.common.io.Closer;
import io.pharos.bench.results.PageTables;
import io.pharos.bench.results.PercentileChart;
import io.pharos.bench.results.Results;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command of {@code bench/run}: it starts the subjects of each selected workload, and hands them to the {@link Runner}. */
@Command(mixinStandardHelpOptions = true, showDefaultValues = true)
public abstract class Benchmark implements Callable<Integer> {
    @Option(names = "--works", split = ",", description = "the workloads")
    private List<String> works;

    @Option(names = "--rounds", description = "measured turns of each subject")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one turn of a timed workload")
    private int seconds = 3;

    @Option(names = "--warm-up", description = "seconds, unless the description above says rounds")
    protected int warmUp;

    @Option(names = "--no-peers", description = "measures only Pharos")
    protected boolean withoutPeers;

    @Option(names = "--pharos", description = "the launcher of Pharos's servers")
    private Path launcher = Path.of("pharos");

    @Option(names = "--publish", description = "updates bench/results and the figures of docs/benchmarks.md")
    private boolean publish;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** The checkout, in which {@code bench/run} starts this process. */
    protected final Path root = Path.of("").toAbsolutePath();

    private final List<String> workloads;

    protected Benchmark(int defaultWarmUp, String... workloads) {
        this.workloads = List.of(workloads);
        works = this.workloads;
        warmUp = defaultWarmUp;
    }

    /** Runs one of the workloads that the constructor has named. {@code opened} is closed afterwards. */
    protected abstract void run(String workload, Runner runner, Closer opened) throws IOException;

    @Override
    public final Integer call() throws IOException {
        require(workloads.containsAll(works), "--works is " + works + "; choose from " + workloads);
        require(rounds > 0 && seconds > 0, "--rounds and --seconds must be at least 1");
        require(warmUp >= 0, "--warm-up must be at least 0");
        Results results = new Results();
        Path file =
                root.resolve(publish ? "bench/results" : "bench/target/results").resolve(spec.name() + ".tsv");
        for (String workload : works) {
            // Each workload has new servers, so that the disk holds the messages of only one.
            try (Closer opened = Closer.create()) {
                run(workload, new Runner(results, rounds, seconds, System.err), opened);
            }
            results.mergeInto(file);
        }
        System.out.println(results.table() + "\n\nEvery round is in " + file);
        if (publish) {
            PageTables tables = new PageTables(root);
            Files.writeString(tables.page(), tables.render());
            PercentileChart chart = new PercentileChart(root);
            Files.writeString(chart.file(), chart.render());
        }
        return 0;
    }

    /** Rejects the command line unless the condition holds. */
    protected final void require(boolean condition, String problem) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    /** Apache RocketMQ and Pharos, in the order of their turns. */
    protected final List<Server.Kind> servers() {
        return withoutPeers ? List.of(Server.Kind.PHAROS) : List.of(Server.Kind.values());
    }

    protected final Path pharos() {
        return root.resolve(launcher);
    }

    /** Without JVM options, Pharos has its default heap. */
    protected final Server.Launcher launcher(List<String> jvmOptions) {
        return new Server.Launcher(jvmOptions, root.resolve("bench/target/original.classpath"), pharos());
    }

    /** The libraries of {@code kafka} or {@code original}, which {@code bench/run} has resolved. */
    protected final String classPath(String peer) throws IOException {
        return Files.readString(root.resolve("bench/target/" + peer + ".classpath"))
                .trim();
    }
}
