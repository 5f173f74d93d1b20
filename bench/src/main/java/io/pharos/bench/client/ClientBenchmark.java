package io.pharos.bench.client;

import com.google.common.io.Closer;
import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.subject.KafkaSystem;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.PharosSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures ordinary topics, batch topics and Kafka, each through its own Java client. */
@Command(name = "client", description = "The Java client beside Kafka. The warm-up is in rounds. Needs 25 GB of disk.")
public final class ClientBenchmark extends Benchmark {
    private static final int SMALL_PER_LARGE = 3;

    @Option(names = "--messages", description = "of 1 KiB in one round; three times as many small ones")
    private int messages = 1_000_000;

    public ClientBenchmark() {
        super(
                2,
                "events",
                "apache_client",
                "throughput",
                "small",
                "keys",
                "topics",
                "cold",
                "catch_up",
                "copies",
                "latency",
                "memory");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        int copies = workload.equals("copies") ? 3 : 1;
        PharosSystem ordinary = opened.register(start(copies, Map.of()));
        if (workload.equals("memory")) {
            runner.record(workload, ordinary, memory(ordinary, 1));
            runner.record(workload, ordinary, memory(ordinary, ClientWorkloads.BODY_BYTES));
            return;
        }
        List<MessagingSystem> systems = new ArrayList<>(List.of(ordinary));
        systems.add(opened.register(start(copies, PharosSystem.BATCH_TOPICS)));
        if (!withoutPeers && !workload.equals("apache_client")) {
            systems.add(opened.register(new KafkaSystem(classPath("kafka"), copies)));
        }
        ClientComparison comparison = new ClientComparison(workload, runner, systems, warmUp);
        switch (workload) {
            case "events" -> comparison.events(messages * SMALL_PER_LARGE);
            case "apache_client" -> comparison.apacheClient(opened.register(apacheClient()));
            case "throughput" -> comparison.produce(ProduceLoad.LARGE, messages);
            case "small" -> comparison.produce(ProduceLoad.SMALL, messages * SMALL_PER_LARGE);
            case "keys" -> comparison.produce(ProduceLoad.KEYED, messages * SMALL_PER_LARGE);
            case "topics" -> comparison.produce(ProduceLoad.MANY_TOPICS, messages);
            case "copies" -> comparison.produce(ProduceLoad.REPLICATED, messages / 3);
            case "cold" -> comparison.readCold(messages);
            case "catch_up" -> comparison.catchUp(messages, opened);
            default -> comparison.latency();
        }
    }

    private PharosSystem start(int copies, Map<String, String> settings) throws IOException {
        return copies > 1 ? PharosSystem.withCopies(pharos(), copies, settings) : new PharosSystem(pharos(), settings);
    }

    private LoadProcess apacheClient() throws IOException {
        return new LoadProcess(Processes.java(
                List.of("-Xms1g", "-Xmx1g", "-Drocketmq.log.root=" + root.resolve("bench/target/client-logs")),
                classPath("original") + ":" + root.resolve("bench/target/classes"),
                ApacheClientLoad.class.getName(),
                Integer.toString(messages)));
    }

    private static Map<String, Double> memory(PharosSystem pharos, int bodyBytes) throws IOException {
        String growth = Processes.run(Processes.java(
                List.of("-Xmx128m", "-XX:+ExitOnOutOfMemoryError"),
                Processes.OWN_CLASS_PATH,
                FrozenBrokerLoad.class.getName(),
                pharos.address(),
                pharos.serverPids().get(0).toString(),
                Integer.toString(bodyBytes)));
        return Map.of(bodyBytes + "-byte bodies: heap growth, MiB", Double.parseDouble(growth) / (1 << 20));
    }
}
