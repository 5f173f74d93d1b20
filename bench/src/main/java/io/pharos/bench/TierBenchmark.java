package io.pharos.bench;

import static java.util.Objects.requireNonNull;

import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.internal.storage.StorageStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code bench/tier}. */
@Command(
        name = "bench/tier",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures tiered storage on the default heap, and prints a table.")
public final class TierBenchmark implements Callable<Integer> {
    private static final int KIB = 1 << 10;
    private static final int SMALL_BYTES = 200;
    private static final int QUEUES_PER_TOPIC = 1_000;
    private static final int REPEATS = 3;
    private static final int SEGMENT_BYTES = 64 << 20;

    /** Lets the broker write its snapshots. */
    private static final Duration SETTLE = Duration.ofSeconds(12);

    enum Workload {
        REQUESTS,
        LATENCY,
        REPLAY,
        BYTES,
        CATALOG
    }

    @Option(names = "--works", split = ",", description = "what to run")
    private List<Workload> works = List.of(Workload.values());

    @Option(names = "--messages", description = "of requests, replay and bytes")
    private int messages = 2_000_000;

    @Option(names = "--queues", description = "of requests, in thousands")
    private int queueThousands = 100;

    @Option(names = "--topics", description = "that replay interleaves, at least 4")
    private int topics = 64;

    @Option(names = "--rate", description = "of latency, in MiB/s")
    private int mibPerSecond = 20;

    @Option(names = "--seconds", description = "of latency, after a warm-up of a quarter as long")
    private int seconds = 60;

    @Option(names = "--window", description = "tieredWindowSeconds")
    private int windowSeconds = 30;

    @Option(names = "--catalog", description = "TiB")
    private int catalogTib = 100;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of("");

    /** Exits 0 when every message arrived. */
    public static void main(String[] arguments) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new TierBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        System.out.println("| Figure | Value |\n|---|---:|");
        for (Workload workload : works) {
            Path directory = Files.createTempDirectory("bench-tier-");
            try {
                switch (workload) {
                    case REQUESTS -> requests();
                    case LATENCY -> latency(directory);
                    case REPLAY -> replay(directory);
                    case BYTES -> bytes(directory);
                    case CATALOG -> catalog(directory);
                }
            } finally {
                Server.deleteTree(directory);
            }
        }
        return 0;
    }

    private static void print(String figure, double value) {
        print(figure, List.of(value));
    }

    private static void print(String figure, List<Double> rounds) {
        System.out.println("| " + figure + " | " + Figures.summary(rounds) + " |");
    }

    private PharosSystem pharos(Map<String, String> tier, String... keysAndValues) throws IOException {
        Map<String, String> settings = new HashMap<>(tier);
        settings.put("tieredWindowSeconds", Integer.toString(windowSeconds));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return new PharosSystem(root.resolve("pharos"), settings);
    }

    private static Map<String, String> tierIn(Path directory) {
        return Map.of("tieredStoreUrl", "file://" + directory);
    }

    private KafkaSystem kafka() throws IOException {
        return new KafkaSystem(
                Files.readString(root.resolve("bench/target/kafka.classpath")).trim());
    }

    private void requests() throws IOException {
        List<String> names = TierLoad.topics(queueThousands);
        try (ProxiedMinio minio = new ProxiedMinio(Duration.ZERO);
                PharosSystem pharos = pharos(minio.brokerSettings());
                Producer producer = pharos.client()
                        .producer()
                        .sendTimeout(Duration.ofMinutes(2))
                        .start()) {
            TierLoad.createTopics(pharos, names, QUEUES_PER_TOPIC);
            TierLoad.produce(messages, KIB, (number, body, callback) -> {
                Message message = Message.of(names.get(number % names.size()), body)
                        .withOrderingKey(Integer.toString(number / names.size()));
                var unused = producer.sendAsync(message).whenComplete((receipt, failure) -> callback.accept(failure));
            });
            double gib = TierLoad.awaitUploaded(pharos).localBytes() / (double) (1L << 30);
            print("requests: GiB of commit log", gib);
            print("requests: PUTs per GiB", minio.puts() / gib);
        }
    }

    private void latency(Path directory) throws IOException {
        double without;
        try (PharosSystem pharos = pharos(Map.of())) {
            without = sendP99Millis(pharos);
        }
        print("latency: send p99 without a tier, ms", without);
        try (PharosSystem pharos = pharos(tierIn(directory))) {
            double with = sendP99Millis(pharos);
            print("latency: send p99 while uploading, ms", with);
            print("latency: ratio", with / without);
            print("latency: packs uploaded meanwhile", (double) requireNonNull(
                            TierLoad.pollStatus(pharos, null, status -> true).tier())
                    .objects());
        }
    }

    /** Measures from the time at which each send was due. */
    private double sendP99Millis(PharosSystem pharos) {
        TierLoad.createTopics(pharos, TierLoad.topics(1), ProduceTarget.QUEUES);
        int rate = mibPerSecond * KIB;
        int warmUp = rate * seconds / 4;
        Histogram nanos = new ConcurrentHistogram(3);
        try (ProduceTarget.Sender sender = pharos.sender(TierLoad.topics(1).get(0))) {
            long start = System.nanoTime();
            TierLoad.produce(warmUp + rate * seconds, KIB, (number, body, callback) -> {
                long due = start + TimeUnit.SECONDS.toNanos(number) / rate;
                while (due - System.nanoTime() > 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                sender.send(body, failure -> {
                    if (number >= warmUp) {
                        nanos.recordValue(System.nanoTime() - due);
                    }
                    callback.accept(failure);
                });
            });
        }
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    private void replay(Path directory) throws IOException {
        List<String> names = TierLoad.topics(topics);
        try (KafkaSystem kafka = kafka()) {
            kafka.createTopics(names);
            TierLoad.interleave(names, messages, KIB, kafka::sender);
            replay("Kafka", kafka, List.of(kafka.store()));
        }
        replayTier("directory", tierIn(directory), directory);
        try (ProxiedMinio minio = new ProxiedMinio(Duration.ofMillis(30))) {
            replayTier("MinIO with 30 ms", minio.brokerSettings(), minio.data());
        }
    }

    private void replayTier(String name, Map<String, String> tier, Path directory) throws IOException {
        List<String> names = TierLoad.topics(topics + 1);
        // Windows have half the local bytes, so the limit is lowered only after the upload.
        try (PharosSystem pharos = pharos(tier, "mappedFileSizeCommitLog", Integer.toString(SEGMENT_BYTES))) {
            TierLoad.createTopics(pharos, names, ProduceTarget.QUEUES);
            TierLoad.interleave(names.subList(0, topics), messages, KIB, pharos::sender);
            // The last segment always stays, so another topic fills it.
            TierLoad.interleave(names.subList(topics, topics + 1), SEGMENT_BYTES / KIB, KIB, pharos::sender);
            TierLoad.awaitUploaded(pharos);
            pharos.restartBroker(Map.of("tieredLocalBytes", "1"));
            TierLoad.pollStatus(
                    pharos,
                    null,
                    status -> requireNonNull(status.tier()).tierOnlyMessages() >= messages
                            && status.localBytes() <= SEGMENT_BYTES);
            replay(name, pharos, List.of(directory, pharos.store()));
        }
    }

    /** Each repetition reads another topic with a cold page cache. The first one warms up the JVMs. */
    private void replay(String name, MessagingSystem system, List<Path> files) throws IOException {
        int count = messages / topics;
        long pid = system.serverPids().get(0);
        List<Double> rates = new ArrayList<>();
        List<Double> shares = new ArrayList<>();
        for (String topic : TierLoad.topics(REPEATS + 1)) {
            for (Path directory : files) {
                TierLoad.evict(directory);
            }
            long readBefore = ProcessCost.readBytes(pid);
            try (MessagingSystem.Receiver receiver = system.assigningReceiver(topic)) {
                long start = System.nanoTime();
                rates.add(ClientWorkloads.receive(receiver, count, body -> {}) * 1e9 / (System.nanoTime() - start));
            }
            shares.add((ProcessCost.readBytes(pid) - readBefore) / ((double) count * KIB));
        }
        print("replay, " + name + ": messages/s", rates.subList(1, rates.size()));
        print(
                "replay, " + name + ": the broker's disk reads per byte of the topic's bodies",
                shares.subList(1, shares.size()));
    }

    private void bytes(Path directory) throws IOException {
        List<String> names = TierLoad.topics(1);
        try (KafkaSystem kafka = kafka()) {
            kafka.createTopics(names);
            TierLoad.interleave(
                    names, messages, SMALL_BYTES, topic -> kafka.sender(topic, Map.of("compression.type", "zstd")));
            try (Stream<Path> files = Files.walk(kafka.store())) {
                long stored = files.filter(file ->
                                kafka.store().relativize(file).toString().matches(names.get(0) + "-\\d+/.*\\.log"))
                        .mapToLong(file -> file.toFile().length())
                        .sum();
                print("bytes: per message, Kafka with zstd", (double) stored / messages);
            }
        }
        try (PharosSystem pharos = pharos(tierIn(directory))) {
            TierLoad.createTopics(pharos, names, ProduceTarget.QUEUES);
            TierLoad.interleave(names, messages, SMALL_BYTES, pharos::sender);
            print(
                    "bytes: per message, tiered storage",
                    (double) requireNonNull(TierLoad.awaitUploaded(pharos).tier())
                                    .storedBytes()
                            / messages);
        }
    }

    private void catalog(Path directory) throws IOException {
        try (PharosSystem pharos = pharos(tierIn(directory), "tieredWindowSeconds", "1")) {
            TierLoad.createTopics(pharos, TierLoad.topics(1), ProduceTarget.QUEUES);
            TierLoad.interleave(TierLoad.topics(1), 1, KIB, pharos::sender);
            TierLoad.awaitUploaded(pharos);
            Server.pause(SETTLE);
            List<Double> empty = startMillis(pharos);
            pharos.broker().kill();
            GeneratedCatalog.add(pharos.store(), (long) catalogTib << 40);
            List<Double> full = startMillis(pharos);
            StorageStatus.Tier loaded = requireNonNull(
                    TierLoad.pollStatus(pharos, null, status -> true).tier());
            print("catalog: startup with one pack, ms", empty);
            print(
                    "catalog: startup with " + (loaded.storedBytes() >> 40) + " TiB in " + loaded.objects()
                            + " packs, ms",
                    full);
            print("catalog: ratio", Figures.median(full) / Figures.median(empty));
        }
    }

    private static List<Double> startMillis(PharosSystem pharos) throws IOException {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < REPEATS; i++) {
            pharos.restartBroker(Map.of());
            millis.add(pharos.broker().startNanos() / 1e6);
        }
        return millis;
    }
}
