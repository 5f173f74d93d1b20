package io.pharos.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures Pharos and Kafka in turns, each through its own Java client; {@code bench/client} builds and calls it. */
@Command(
        name = "bench/client",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures the Java client on Pharos beside Kafka's on Kafka, and prints a table.")
public final class ClientBenchmark implements Callable<Integer> {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String NO_LINGER = "Kafka, linger.ms=0";
    private static final List<String> COLUMNS = List.of("Pharos", "Kafka", NO_LINGER);

    enum Work {
        THROUGHPUT,
        LATENCY,
        MEMORY
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private Set<Work> works = Set.of(Work.values());

    @Option(names = "--rounds", description = "measured rounds")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "rounds before those")
    private int warmUp = 2;

    @Option(names = "--messages", description = "produced and consumed in one round")
    private int messages = 1_000_000;

    @Option(names = "--seconds", description = "of one latency round")
    private int seconds = 4;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    /** The value of each round, by figure and column. */
    private final Map<String, Map<String, List<Double>>> figures = new TreeMap<>();

    /** Exits 0 when every message arrived. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new ClientBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        try (PharosSystem pharos = new PharosSystem(root.resolve("pharos"));
                KafkaSystem kafka = new KafkaSystem(Files.readString(root.resolve("bench/target/kafka.classpath"))
                        .trim())) {
            kafka.createTopic("ready");
            for (int round = -warmUp; round < rounds && works.contains(Work.THROUGHPUT); round++) {
                throughput(pharos, round);
                throughput(kafka, round);
            }
            for (int round = -warmUp; round < rounds && works.contains(Work.LATENCY); round++) {
                latency(pharos, pharos.name(), pharos::sender, round);
                latency(kafka, kafka.name(), kafka::sender, round);
                latency(kafka, NO_LINGER, topic -> kafka.sender(topic, Map.of("linger.ms", 0)), round);
            }
            if (works.contains(Work.MEMORY)) {
                memory(pharos, 1);
                memory(pharos, ClientWorkloads.BODY_BYTES);
            }
        }
        printTable();
        return 0;
    }

    private void throughput(MessagingSystem system, int round) throws IOException {
        String topic = "backlog" + round;
        system.createTopic(topic);
        record(system.name(), round, ClientWorkloads.produce(system, topic, messages));
        // Keeps the writeback of this log out of the next measurement.
        Server.command("sync");
        record(system.name(), round, ClientWorkloads.consume(system, topic, messages));
    }

    private void latency(
            MessagingSystem system, String column, Function<String, MessagingSystem.Sender> senders, int round)
            throws IOException {
        String topic = "latency" + COLUMNS.indexOf(column) + "_" + round;
        system.createTopic(topic);
        record(column, round, ClientWorkloads.latency(senders.apply(topic), system.receiver(topic), seconds));
    }

    private void memory(PharosSystem pharos, int bodyBytes) throws IOException {
        Process load = new ProcessBuilder(
                        JAVA,
                        "-Xmx128m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FrozenBrokerLoad.class.getName(),
                        pharos.address(),
                        pharos.serverPids().get(0).toString(),
                        Integer.toString(bodyBytes))
                .redirectErrorStream(true)
                .start();
        String output = new String(load.getInputStream().readAllBytes(), UTF_8).trim();
        if (load.onExit().join().exitValue() != 0) {
            throw new IOException("the producer did not survive a frozen broker: " + output);
        }
        record(
                pharos.name(),
                0,
                Map.of(
                        "frozen broker, " + bodyBytes + "-byte bodies: heap growth, MiB",
                        Double.parseDouble(output) / (1 << 20)));
    }

    private void record(String column, int round, Map<String, Double> values) {
        System.err.println(column + ", round " + round + ": "
                + new TreeMap<>(values)
                        .entrySet().stream()
                                .map(value -> value.getKey() + " " + format(value.getValue()))
                                .toList());
        if (round >= 0) {
            values.forEach((figure, value) -> figures.computeIfAbsent(figure, unused -> new HashMap<>())
                    .computeIfAbsent(column, unused -> new ArrayList<>())
                    .add(value));
        }
    }

    private void printTable() {
        System.out.println(
                "| median (range) | " + String.join(" | ", COLUMNS) + " | Pharos / Kafka |\n|---|---|---|---|---|");
        figures.forEach((figure, columns) -> {
            List<List<Double>> cells = COLUMNS.stream()
                    .map(column -> columns.getOrDefault(column, List.of()))
                    .toList();
            String ratio = cells.get(1).isEmpty() ? "" : format(median(cells.get(0)) / median(cells.get(1)));
            System.out.println("| " + figure + " | "
                    + cells.stream().map(ClientBenchmark::cell).collect(Collectors.joining(" | ")) + " | " + ratio
                    + " |");
        });
    }

    private static String cell(List<Double> values) {
        if (values.isEmpty()) {
            return "";
        }
        return format(median(values))
                + (values.size() == 1
                        ? ""
                        : " (" + format(Collections.min(values)) + " to " + format(Collections.max(values)) + ")");
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get(sorted.size() / 2) + sorted.get((sorted.size() - 1) / 2)) / 2;
    }

    private static String format(double value) {
        return String.format(Locale.ROOT, value >= 1000 ? "%,.0f" : "%.2f", value);
    }
}
