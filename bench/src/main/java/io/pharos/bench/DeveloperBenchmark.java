package io.pharos.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code bench/developer}. Brokers run on their default heap. */
@Command(
        name = "bench/developer",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures deduplication, message traces and the start of pharos-junit, and prints a table.")
public final class DeveloperBenchmark implements Callable<Integer> {
    private static final int STARTS = 5;

    enum Workload {
        PRODUCE,
        RESTART,
        TRACE,
        JUNIT
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private Set<Workload> works = Set.of(Workload.values());

    @Option(names = "--batches", split = ",", description = "messages in a request of the produce workload")
    private List<Integer> batches = List.of(1, DeveloperWorkloads.BATCH);

    @Option(names = "--ids", description = "in the window at the restart")
    private int ids = 20_000_000;

    @Option(names = "--messages", description = "among which one is traced")
    private int messages = 10_000_000;

    @Option(names = "--rounds", description = "measurements after each warm-up")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one measurement")
    private int seconds = 10;

    @Option(names = "--warm-up", description = "seconds before it")
    private int warmUp = 10;

    @Option(names = "--settle", description = "seconds for checkpoints and indexes after a load")
    private int settle = 25;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    /** Exits 0 when every result was right. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new DeveloperBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.println("| Figure | Value |\n|---|---:|");
        if (works.contains(Workload.PRODUCE)) {
            for (int batch : batches) {
                produce(batch, false);
                produce(batch, true);
            }
        }
        if (works.contains(Workload.RESTART)) {
            compare("restart with " + ids + " ids", "ms", restart(false), restart(true));
        }
        if (works.contains(Workload.TRACE)) {
            trace();
        }
        if (works.contains(Workload.JUNIT)) {
            firstMessage();
        }
        return 0;
    }

    private void produce(int batch, boolean deduplicated) throws IOException {
        try (Broker broker = start()) {
            DeveloperWorkloads workloads = new DeveloperWorkloads(broker, deduplicated);
            var unused = workloads.produce(batch, warmUp);
            List<Double> rates = new ArrayList<>();
            List<Double> costs = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                DeveloperWorkloads.Rate rate = workloads.produce(batch, seconds);
                rates.add(rate.messagesPerSecond());
                costs.add(rate.cpuMicrosPerMessage());
            }
            if (deduplicated) {
                workloads.requireDuplicatesDropped();
            }
            String name = "batches of " + batch + (deduplicated ? " with" : " without") + " deduplication: ";
            print(name + "messages/s", rates);
            print(name + "server CPU us/message", costs);
        }
    }

    private double restart(boolean deduplicated) throws IOException {
        try (Broker broker = start()) {
            DeveloperWorkloads workloads = new DeveloperWorkloads(broker, deduplicated);
            workloads.fill(ids);
            Server.pause(Duration.ofSeconds(settle));
            double millis = workloads.restartMillis();
            if (deduplicated) {
                workloads.requireDuplicatesDropped();
            }
            return millis;
        }
    }

    private void trace() throws IOException {
        try (Broker broker = start()) {
            DeveloperWorkloads workloads = new DeveloperWorkloads(broker, false);
            workloads.fill(messages);
            Server.pause(Duration.ofSeconds(settle));
            double[] millis = workloads.traceMillis();
            print("trace among " + messages + " messages: median ms", millis[millis.length / 2]);
            print("trace among " + messages + " messages: slowest ms", millis[millis.length - 1]);
        }
    }

    private static void firstMessage() throws IOException, InterruptedException {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < STARTS; i++) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            FirstMessage.class.getName())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            Matcher result = Pattern.compile("(?m)^millis=(.*)$").matcher(output);
            if (process.waitFor() != 0 || !result.find()) {
                throw new IOException("no first message: " + output);
            }
            millis.add(Double.parseDouble(result.group(1)));
        }
        print("pharos-junit to the first message: ms", millis);
    }

    private Broker start() throws IOException {
        Server.Launcher launcher =
                new Server.Launcher(List.of(), root.resolve("bench/target/original.classpath"), root.resolve("pharos"));
        return Broker.start(Server.Kind.PHAROS, launcher, false);
    }

    private static void compare(String name, String unit, double without, double with) {
        print(name + ", without deduplication: " + unit, without);
        print(name + ", with deduplication: " + unit, with);
        print(name + ": ratio", with / without);
    }

    private static void print(String name, double value) {
        print(name, List.of(value));
    }

    private static void print(String name, List<Double> rounds) {
        System.out.println("| " + name + " | " + Figures.summary(rounds) + " |");
    }
}
