package io.pharos.bench.tier;

import com.google.common.io.Closer;
import io.pharos.bench.client.ClientWorkloads;
import io.pharos.bench.process.Machine;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.KafkaSystem;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.PharosSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures tiered storage on the default heap, beside Kafka's own disk. */
@Command(name = "tier", description = "Tiered storage beside Kafka. The warm-up is in rounds. Needs minio on the PATH.")
public final class TierBenchmark extends Benchmark {
    private static final int KIB = 1 << 10;
    private static final int SMALL_BYTES = 200;
    private static final int SEGMENT_BYTES = 64 << 20;

    @Option(names = "--messages", description = "in all topics together")
    private int messages = 2_000_000;

    @Option(names = "--topics", description = "that replay interleaves")
    private int topics = 64;

    @Option(names = "--window", description = "tieredWindowSeconds")
    private int windowSeconds = 30;

    public TierBenchmark() {
        super(1, "replay", "bytes");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(topics >= warmUp + runner.rounds(), "--topics must be at least --warm-up plus --rounds");
        Path directory = Files.createTempDirectory("bench-tier-");
        opened.register(() -> Machine.deleteTree(directory));
        if (workload.equals("bytes")) {
            bytes(runner, directory);
            return;
        }
        if (!withoutPeers) {
            try (KafkaSystem kafka = new KafkaSystem(classPath("kafka"))) {
                kafka.createTopics(TierLoad.topics(topics));
                TierLoad.interleave(TierLoad.topics(topics), messages, KIB, kafka::sender);
                replay(runner, "Kafka", kafka, List.of(kafka.store()));
            }
        }
        replayTier(runner, "Directory", tierIn(directory), directory);
        ProxiedMinio minio = opened.register(new ProxiedMinio(Duration.ofMillis(30)));
        replayTier(runner, "MinIO", minio.brokerSettings(), minio.data());
    }

    private PharosSystem start(Map<String, String> tier, String... keysAndValues) throws IOException {
        Map<String, String> settings = new HashMap<>(tier);
        settings.put("tieredWindowSeconds", Integer.toString(windowSeconds));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return new PharosSystem(pharos(), settings);
    }

    private static Map<String, String> tierIn(Path directory) {
        return Map.of("tieredStoreUrl", "file://" + directory);
    }

    private void replayTier(Runner runner, String name, Map<String, String> tier, Path directory) throws IOException {
        List<String> names = TierLoad.topics(topics + 1);
        // Windows have half the local bytes, so the limit is lowered only after the upload.
        try (PharosSystem pharos = start(tier, "mappedFileSizeCommitLog", Integer.toString(SEGMENT_BYTES))) {
            pharos.createTopics(names);
            TierLoad.interleave(names.subList(0, topics), messages, KIB, pharos::sender);
            // The last segment always stays, so another topic fills it.
            TierLoad.interleave(names.subList(topics, topics + 1), SEGMENT_BYTES / KIB, KIB, pharos::sender);
            TierLoad.awaitUploaded(pharos);
            pharos.restartBroker(Map.of("tieredLocalBytes", "1"));
            TierLoad.pollStatus(
                    pharos,
                    status -> Objects.requireNonNull(status.tier()).tierOnlyMessages() >= messages
                            && status.localBytes() <= SEGMENT_BYTES);
            replay(runner, name, pharos, List.of(directory, pharos.store()));
        }
    }

    /** Each turn reads another topic with a cold page cache. */
    private void replay(Runner runner, String name, MessagingSystem system, List<Path> files) throws IOException {
        runner.measure("replay", () -> name, WarmUp.rounds(warmUp, 0), turn -> {
            for (Path directory : files) {
                Machine.evict(directory);
            }
            return ClientWorkloads.consumeCold(
                    system, "read", TierLoad.topics(topics).get(turn.index()), messages / topics);
        });
    }

    private void bytes(Runner runner, Path directory) throws IOException {
        List<String> names = TierLoad.topics(1);
        if (!withoutPeers) {
            try (KafkaSystem kafka = new KafkaSystem(classPath("kafka"))) {
                kafka.createTopics(names);
                TierLoad.interleave(
                        names, messages, SMALL_BYTES, topic -> kafka.sender(topic, Map.of("compression.type", "zstd")));
                try (Stream<Path> files = Files.walk(kafka.store())) {
                    long stored = files.filter(file ->
                                    kafka.store().relativize(file).toString().matches(names.get(0) + "-\\d+/.*\\.log"))
                            .mapToLong(file -> file.toFile().length())
                            .sum();
                    runner.record("bytes", kafka, Map.of("bytes/message", (double) stored / messages));
                }
            }
        }
        try (PharosSystem pharos = start(tierIn(directory))) {
            pharos.createTopics(names);
            TierLoad.interleave(names, messages, SMALL_BYTES, pharos::sender);
            long stored = Objects.requireNonNull(TierLoad.awaitUploaded(pharos).tier())
                    .storedBytes();
            runner.record("bytes", pharos, Map.of("bytes/message", (double) stored / messages));
        }
    }
}
