package io.pharos.bench;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures work queues in turns, each through its own Java client; {@code bench/queue} builds and calls it. */
@Command(
        name = "bench/queue",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures Pharos as a work queue beside Kafka and RabbitMQ, and prints a table.")
public final class QueueBenchmark implements Callable<Integer> {
    private static final int MIN_MESSAGES = 10_000;
    private static final String RATE = ": messages/s";

    /** Those with a flush compare {@code SYNC_FLUSH} with RabbitMQ, and the others {@code ASYNC_FLUSH} with Kafka. */
    enum Workload {
        DRAIN,
        DRAIN_FLUSH,
        SEND,
        SEND_FLUSH;

        boolean drains() {
            return this == DRAIN || this == DRAIN_FLUSH;
        }

        boolean flushes() {
            return this == DRAIN_FLUSH || this == SEND_FLUSH;
        }
    }

    enum Backlog {
        CACHE,
        DISK
    }

    @Option(
            names = "--works",
            split = ",",
            description = "what to run; Kafka is the peer without a flush, else RabbitMQ")
    private List<Workload> works = List.of(Workload.values());

    @Option(names = "--clients", split = ",", description = "Pharos's clients: ${COMPLETION-CANDIDATES}")
    private List<PharosQueue.Client> clients = List.of(PharosQueue.Client.RECEIVE_32, PharosQueue.Client.RECEIVE_500);

    @Option(
            names = "--backlog",
            description = "CACHE, or DISK for a restart with an empty page cache before each drain")
    private Backlog backlog = Backlog.CACHE;

    @Option(names = "--copies", description = "nodes, each with a copy of every message")
    private int copies = 1;

    @Option(names = "--rounds", description = "measured rounds")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one round; the last rate decides how many messages that is")
    private double seconds = 1.5;

    @Option(names = "--max-messages", description = "of one round; without a warm-up, of every round")
    private int maxMessages = 400_000;

    @Option(names = "--warm-up", description = "seconds after which a warm-up ends even if the rate still rises")
    private int warmUp = 20;

    @Option(names = "--no-peers", description = "measures only Pharos")
    private boolean withoutPeers;

    @Option(names = "--pharos", description = "another launcher of Pharos's servers, such as that of a release")
    private @Nullable Path pharos;

    @Option(names = "--rabbitmq", description = "the program rabbitmq-server, if it is not on the PATH")
    private @Nullable Path rabbitmq;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    private final List<String> rows = new ArrayList<>();

    /** One system in one workload. */
    private final class Contender {
        private final String name;
        private final Workload workload;
        private final QueueRounds queue;
        private final Map<String, List<Double>> figures = new TreeMap<>();
        private int messages = warmUp == 0 ? maxMessages : Math.min(maxMessages, MIN_MESSAGES);
        private boolean steady;

        Contender(String name, Workload workload, WorkQueue queue) {
            this.name = name;
            this.workload = workload;
            this.queue = new QueueRounds(queue);
        }

        void warmUp() throws IOException {
            WarmUp rates = new WarmUp();
            long start = System.nanoTime();
            while (!rates.isSteady()
                    && System.nanoTime() - start < Duration.ofSeconds(warmUp).toNanos()) {
                Map<Long, ProcessCost> before = queue.costs();
                long roundStart = System.nanoTime();
                double rate = Objects.requireNonNull(run("warm-up", false).get(RATE));
                double compilerNanos = before.entrySet().stream()
                        .mapToLong(process -> ProcessCost.of(process.getKey())
                                .since(process.getValue())
                                .compilerNanos())
                        .sum();
                rates.add(rate, compilerNanos / (System.nanoTime() - roundStart));
                messages = (int) Math.min(maxMessages, Math.max(MIN_MESSAGES, rate * seconds));
            }
            steady = rates.isSteady();
        }

        void measure(int round) throws IOException {
            run("round " + round, backlog == Backlog.DISK)
                    .forEach((figure, value) -> figures.computeIfAbsent(figure, first -> new ArrayList<>())
                            .add(value));
        }

        private Map<String, Double> run(String label, boolean fromDisk) throws IOException {
            Map<String, Double> values =
                    workload.drains() ? queue.drain("", messages, fromDisk) : queue.send("", messages);
            StringBuilder line = new StringBuilder(lowerCase(workload) + ", " + name + ", " + label + ", " + messages);
            new TreeMap<>(values).forEach((figure, value) -> line.append(figure + " " + Figures.number(value)));
            System.err.println(line);
            return values;
        }

        List<Double> values(String figure) {
            return figures.getOrDefault(figure, List.of());
        }

        String row(Contender peer) {
            double ratio = Figures.median(values(RATE)) / Figures.median(peer.values(RATE));
            return String.join(
                    " | ",
                    lowerCase(workload),
                    name,
                    Figures.summary(values(RATE)),
                    withoutPeers ? "" : Figures.number(ratio),
                    Figures.summary(values(": CPU of server, us")),
                    Figures.summary(values(": CPU of client, us")),
                    Figures.summary(values(": duplicates")),
                    steady ? "yes" : "no");
        }
    }

    /** Exits 0 when every message was acknowledged. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new QueueBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (rounds < 1 || copies < 1 || maxMessages < 1) {
            throw new IllegalArgumentException("--rounds, --copies and --max-messages must be at least 1");
        }
        if (copies > 1 && backlog == Backlog.DISK) {
            throw new IllegalArgumentException(
                    "--backlog disk needs --copies 1, because a peer would serve from a node that has not restarted");
        }
        if (rabbitmq == null && !withoutPeers && works.stream().anyMatch(Workload::flushes)) {
            rabbitmq = RabbitNodes.findLauncher();
        }
        for (Workload workload : works) {
            run(workload);
        }
        System.out.println("| Workload | System | Messages/s | Multiple of the peer | Server CPU, us | Client CPU, us"
                + " | Duplicates | Steady after the warm-up |\n|---|---|" + "---:|".repeat(6));
        rows.forEach(row -> System.out.println("| " + row + " |"));
        return 0;
    }

    private void run(Workload workload) throws IOException {
        try (Closer servers = Closer.create()) {
            List<Contender> contenders = new ArrayList<>();
            if (!withoutPeers) {
                WorkQueue peer = peer(workload);
                contenders.add(warm(new Contender(peer.servers().name(), workload, peer), servers));
            }
            for (Map.Entry<String, PharosQueue.Client> client :
                    clients(workload).entrySet()) {
                Path launcher = Objects.requireNonNullElse(pharos, root.resolve("pharos"));
                WorkQueue queue = new PharosQueue(launcher, copies, workload.flushes(), client.getValue());
                contenders.add(warm(new Contender(client.getKey(), workload, queue), servers));
            }
            for (int round = 1; round <= rounds; round++) {
                for (Contender contender : contenders) {
                    contender.measure(round);
                }
            }
            contenders.forEach(contender -> rows.add(contender.row(contenders.get(0))));
        }
    }

    private static Contender warm(Contender contender, Closer servers) throws IOException {
        servers.register(contender.queue::close);
        contender.warmUp();
        return contender;
    }

    private WorkQueue peer(Workload workload) throws IOException {
        return workload.flushes()
                ? new RabbitQueue(Objects.requireNonNull(rabbitmq), copies)
                : new KafkaQueue(
                        Files.readString(root.resolve("bench/target/kafka.classpath"))
                                .trim(),
                        copies);
    }

    /** By name. All but the gRPC client send with the same producer. */
    private Map<String, PharosQueue.Client> clients(Workload workload) {
        Map<String, PharosQueue.Client> named = new LinkedHashMap<>();
        for (PharosQueue.Client client : clients) {
            boolean differs = workload.drains() || client == PharosQueue.Client.GRPC;
            named.putIfAbsent(differs ? "Pharos, " + lowerCase(client) : "Pharos", client);
        }
        return named;
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
