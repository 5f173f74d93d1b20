package io.pharos.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        description = "Measures Pharos beside Kafka and Pulsar, each through its own Java client, and prints a table.")
public final class ClientBenchmark implements Callable<Integer> {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String NO_LINGER = "Kafka, linger.ms=0";
    private static final String FLOOR = "Floor";
    private static final int COLD_READS = 8;
    private static final int SMALL_PER_LARGE = 3;
    private static final List<String> COLUMNS =
            List.of("Pharos", PharosSystem.BATCHED_NAME, "Kafka", NO_LINGER, "Pulsar", FLOOR);

    enum Workload {
        EVENTS,
        APACHE_CLIENT,
        THROUGHPUT,
        SMALL,
        KEYS,
        TOPICS,
        COLD,
        CATCH_UP,
        COPIES,
        LATENCY,
        MEMORY
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private List<Workload> works = List.of(Workload.values());

    @Option(names = "--rounds", description = "measured rounds")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "rounds before those")
    private int warmUp = 2;

    @Option(names = "--messages", description = "of 1 KiB in one round; three times as many small ones")
    private int messages = 1_000_000;

    @Option(names = "--seconds", description = "of one latency round")
    private int seconds = 4;

    @Option(
            names = "--pulsar",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "includes Pulsar in throughput")
    private boolean withPulsar = true;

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
        // Each workload has new servers, so that the disk holds the messages of only one.
        for (Workload workload : works) {
            int copies = workload == Workload.COPIES ? 3 : 1;
            try (PharosSystem ordinary = pharos(copies, Map.of());
                    PharosSystem batched = pharos(copies, PharosSystem.BATCH_TOPICS);
                    KafkaSystem kafka = new KafkaSystem(classPath("kafka"), copies)) {
                run(workload, ordinary, batched, kafka);
            }
        }
        printTable();
        return 0;
    }

    private PharosSystem pharos(int copies, Map<String, String> settings) throws IOException {
        Path launcher = root.resolve("pharos");
        return copies > 1 ? PharosSystem.withCopies(launcher, copies, settings) : new PharosSystem(launcher, settings);
    }

    private String classPath(String system) throws IOException {
        return Files.readString(root.resolve("bench/target/" + system + ".classpath"))
                .trim();
    }

    private void run(Workload workload, PharosSystem pharos, PharosSystem batched, KafkaSystem kafka)
            throws IOException {
        List<MessagingSystem> all = List.of(pharos, batched, kafka);
        switch (workload) {
            case EVENTS -> events(all, messages * SMALL_PER_LARGE);
            case APACHE_CLIENT -> apacheClient(List.of(pharos, batched));
            case THROUGHPUT -> throughput(all);
            case SMALL -> produce(all, ProduceLoad.SMALL, messages * SMALL_PER_LARGE);
            case KEYS -> produce(all, ProduceLoad.KEYED, messages * SMALL_PER_LARGE);
            case TOPICS -> produce(all, ProduceLoad.MANY_TOPICS, messages);
            case COPIES -> produce(all, ProduceLoad.REPLICATED, messages / 3);
            case COLD -> readCold(all);
            case CATCH_UP -> catchUp(all);
            case LATENCY -> {
                for (int round = -warmUp; round < rounds; round++) {
                    latency(pharos, pharos.name(), pharos::sender, round);
                    latency(batched, batched.name(), batched::sender, round);
                    latency(kafka, kafka.name(), kafka::sender, round);
                    latency(kafka, NO_LINGER, topic -> kafka.sender(topic, Map.of("linger.ms", 0)), round);
                }
            }
            case MEMORY -> {
                memory(pharos, 1);
                memory(pharos, ClientWorkloads.BODY_BYTES);
            }
        }
    }

    private void events(List<MessagingSystem> systems, int count) throws IOException {
        EventStream stream = new EventStream();
        for (int round = -warmUp; round < rounds; round++) {
            for (MessagingSystem system : systems) {
                String topic = "events" + (round + warmUp);
                system.createTopic(topic);
                record(system.name(), round, stream.produce(system, topic, count));
                Server.command("sync");
                record(system.name(), round, stream.consume(system, topic, count, 1));
                record(system.name(), round, stream.consume(system, topic, count, 3));
            }
        }
        for (MessagingSystem system : systems) {
            record(system.name(), 0, stream.diskBytes(system, (long) count * (warmUp + rounds)));
        }
    }

    private void apacheClient(List<PharosSystem> systems) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                JAVA,
                "-Xms1g",
                "-Xmx1g",
                "-Drocketmq.log.root=" + root.resolve("bench/target/client-logs"),
                "-cp",
                classPath("original") + ":" + root.resolve("bench/target/classes"),
                ApacheClientLoad.class.getName(),
                Integer.toString(messages)));
        for (int round = 0; round < warmUp + rounds; round++) {
            for (PharosSystem system : systems) {
                system.createTopic("apache" + round);
                command.addAll(List.of(system.address(), "apache" + round));
            }
        }
        Process load = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<String> turns = new String(load.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .filter(line -> line.startsWith(ApacheClientLoad.RESULT))
                .toList();
        if (load.onExit().join().exitValue() != 0) {
            throw new IOException("Apache RocketMQ's client failed with the error above");
        }
        for (int turn = 0; turn < turns.size(); turn++) {
            String[] rates = turns.get(turn).split(" ", -1);
            record(
                    systems.get(turn % systems.size()).name(),
                    turn / systems.size() - warmUp,
                    Map.of(
                            "Apache's client produces JSON events: messages/s", Double.valueOf(rates[1]),
                            "Apache's client consumes JSON events: messages/s", Double.valueOf(rates[2])));
        }
    }

    private void throughput(List<MessagingSystem> systems) throws IOException {
        try (PulsarSystem pulsar = withPulsar ? new PulsarSystem(classPath("pulsar")) : null) {
            if (pulsar != null) {
                pulsar.createTopics(List.of("ready"));
            }
            for (int round = -warmUp; round < rounds; round++) {
                for (MessagingSystem system : systems) {
                    String topic =
                            produce(system, ProduceLoad.LARGE, messages, round).get(0);
                    record(system.name(), round, ClientWorkloads.consume(system, topic, messages));
                }
                if (pulsar != null) {
                    produce(pulsar, ProduceLoad.LARGE, messages, round);
                }
                floor(ProduceLoad.LARGE, messages, round);
            }
        }
    }

    private void produce(List<MessagingSystem> systems, ProduceLoad load, int count) throws IOException {
        for (int round = -warmUp; round < rounds; round++) {
            for (MessagingSystem system : systems) {
                produce(system, load, count, round);
            }
            if (load.equals(ProduceLoad.SMALL)) {
                floor(load, count, round);
            }
        }
    }

    /** Returns the topics, which are new. */
    private List<String> produce(ProduceTarget system, ProduceLoad load, int count, int round) throws IOException {
        List<String> topics = load.topicNames("round" + (round + warmUp));
        system.createTopics(topics);
        record(system.name(), round, load.run(system, topics, count));
        // Keeps the writeback of this log out of the next measurement.
        Server.command("sync");
        return topics;
    }

    private void floor(ProduceLoad load, int count, int round) throws IOException {
        record(FLOOR, round, Map.of(load.name() + ": messages/s", Floor.rate(count, load.bodyBytes())));
    }

    /** Each round reads other topics after a restart. The first read also pays for a JVM that has compiled nothing yet. */
    private void readCold(List<MessagingSystem> systems) throws IOException {
        List<String> topics = fill(systems);
        for (int round = -warmUp; round < rounds; round++) {
            for (MessagingSystem system : systems) {
                system.restartCold();
                // Kafka answers before it leads its partitions again.
                Server.pause(Duration.ofSeconds(4));
                for (int read = 1; read <= COLD_READS; read++) {
                    String topic = coldTopic(topics, round, read);
                    String name = "read one of 64 topics from a cold disk, number " + read + " after a restart";
                    Map<String, Double> values =
                            ClientWorkloads.consumeCold(system, name, topic, messages / topics.size());
                    if (read == 1 || read == COLD_READS) {
                        record(system.name(), round, values);
                    }
                }
            }
        }
    }

    private void catchUp(List<MessagingSystem> systems) throws IOException {
        List<String> topics = fill(systems);
        Map<String, CatchUp> loads = new LinkedHashMap<>();
        try {
            for (MessagingSystem system : systems) {
                loads.put(system.name(), new CatchUp(system, topics, messages / topics.size(), warmUp + rounds));
            }
            for (int round = -warmUp; round < rounds; round++) {
                for (Map.Entry<String, CatchUp> load : loads.entrySet()) {
                    record(load.getKey(), round, load.getValue().round(Duration.ofSeconds(seconds)));
                }
            }
        } finally {
            loads.values().forEach(CatchUp::close);
        }
    }

    private List<String> fill(List<MessagingSystem> systems) throws IOException {
        List<String> topics = ProduceLoad.MANY_TOPICS.topicNames("cold");
        for (MessagingSystem system : systems) {
            system.createTopics(topics);
            ProduceLoad.MANY_TOPICS.run(system, topics, messages);
        }
        return topics;
    }

    /** Neighboring topics share pages of Pharos's log, so those of one round are far apart. */
    private String coldTopic(List<String> topics, int round, int read) {
        return topics.get((round + warmUp + read * topics.size() / COLD_READS) % topics.size());
    }

    private void latency(
            MessagingSystem system, String column, Function<String, ProduceTarget.Sender> senders, int round)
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
                                .map(value -> value.getKey() + " " + Figures.number(value.getValue()))
                                .toList());
        if (round >= 0) {
            values.forEach((figure, value) -> figures.computeIfAbsent(figure, unused -> new HashMap<>())
                    .computeIfAbsent(column, unused -> new ArrayList<>())
                    .add(value));
        }
    }

    private void printTable() {
        System.out.println("| median (range) | " + String.join(" | ", COLUMNS)
                + " | Pharos / Kafka | Batch topics / Kafka |\n|" + "---|".repeat(COLUMNS.size() + 3));
        figures.forEach((figure, columns) -> {
            List<List<Double>> cells = COLUMNS.stream()
                    .map(column -> columns.getOrDefault(column, List.of()))
                    .toList();
            String ratio = ratio(cells.get(0), cells.get(2)) + " | " + ratio(cells.get(1), cells.get(2));
            System.out.println("| " + figure + " | "
                    + cells.stream().map(Figures::summary).collect(Collectors.joining(" | ")) + " | " + ratio
                    + " |");
        });
    }

    private static String ratio(List<Double> pharos, List<Double> kafka) {
        return kafka.isEmpty() ? "" : Figures.number(Figures.median(pharos) / Figures.median(kafka));
    }
}
