package io.pharos.bench.client;

import com.google.common.io.Closer;
import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.KafkaSystem;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.ProduceTarget;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Runs one workload of {@link ClientBenchmark} on its systems in turns. */
record ClientComparison(String workload, Runner runner, List<MessagingSystem> systems, int warmUpRounds) {
    private static final int COLD_READS = 8;

    private record Producing(String label, MessagingSystem system, Function<String, ProduceTarget.Sender> senders)
            implements Subject {}

    private <S extends Subject> void compare(List<S> subjects, Runner.Workload<S> load) throws IOException {
        runner.compare(workload, subjects, WarmUp.rounds(warmUpRounds, runner.seconds()), load);
    }

    private int turns() {
        return warmUpRounds + runner.rounds();
    }

    void events(int count) throws IOException {
        EventStream stream = new EventStream();
        compare(systems, (system, turn) -> {
            String topic = "events" + turn.index();
            system.createTopic(topic);
            Map<String, Double> figures = new HashMap<>(stream.produce(system, topic, count));
            Processes.run("sync");
            figures.putAll(stream.consume(system, topic, count, 1));
            figures.putAll(stream.consume(system, topic, count, 3));
            return figures;
        });
        for (MessagingSystem system : systems) {
            runner.record(workload, system, stream.diskBytes(system, (long) count * turns()));
        }
    }

    /** {@code client} runs {@link ApacheClientLoad}. */
    void apacheClient(LoadProcess client) throws IOException {
        compare(systems, (system, turn) -> {
            String topic = "apache" + turn.index();
            system.createTopic(topic);
            String[] rates = client.call(system.address() + " " + topic).split(" ", -1);
            return Map.of(
                    "produce: messages/s", Double.valueOf(rates[0]), "consume: messages/s", Double.valueOf(rates[1]));
        });
    }

    /** Each turn has new topics. Those of {@link ProduceLoad#LARGE} are consumed too. */
    void produce(ProduceLoad load, int count) throws IOException {
        compare(systems, (system, turn) -> {
            List<String> topics = load.topicNames("round" + turn.index());
            system.createTopics(topics);
            Map<String, Double> figures = new HashMap<>(load.run(system, topics, count));
            // Keeps the writeback of this log out of the next measurement.
            Processes.run("sync");
            if (load.equals(ProduceLoad.LARGE)) {
                figures.putAll(ClientWorkloads.consume(system, topics.get(0), count));
            }
            return figures;
        });
    }

    /** Each round reads other topics after a restart. The first read also pays for a JVM that has compiled nothing yet. */
    void readCold(int messages) throws IOException {
        List<String> topics = fill(messages);
        compare(systems, (system, turn) -> {
            system.restartCold();
            // Kafka responds before it leads its partitions again.
            Machine.pause(Duration.ofSeconds(4));
            Map<String, Double> figures = new HashMap<>();
            for (int read = 1; read <= COLD_READS; read++) {
                // Neighboring topics share pages of Pharos's log, so those of one round are far apart.
                String topic = topics.get((turn.index() + read * topics.size() / COLD_READS) % topics.size());
                figures.putAll(ClientWorkloads.consumeCold(system, "read " + read, topic, messages / topics.size()));
            }
            return figures;
        });
    }

    void catchUp(int messages, Closer opened) throws IOException {
        List<String> topics = fill(messages);
        List<CatchUp> loads = new ArrayList<>();
        for (MessagingSystem system : systems) {
            loads.add(opened.register(new CatchUp(system, topics, messages / topics.size(), turns())));
        }
        compare(loads, (load, turn) -> load.round(turn.time()));
    }

    private List<String> fill(int messages) throws IOException {
        List<String> topics = ProduceLoad.MANY_TOPICS.topicNames("cold");
        for (MessagingSystem system : systems) {
            system.createTopics(topics);
            ProduceLoad.MANY_TOPICS.run(system, topics, messages);
        }
        return topics;
    }

    void latency() throws IOException {
        List<Producing> producers = new ArrayList<>();
        for (MessagingSystem system : systems) {
            producers.add(new Producing(system.label(), system, system::sender));
            if (system instanceof KafkaSystem kafka) {
                producers.add(new Producing(
                        "Kafka, linger.ms=0", kafka, topic -> kafka.sender(topic, Map.of("linger.ms", 0))));
            }
        }
        compare(producers, (producer, turn) -> {
            String topic = "latency" + producers.indexOf(producer) + "_" + turn.index();
            producer.system.createTopic(topic);
            return ClientWorkloads.latency(
                    producer.senders.apply(topic), producer.system.receiver(topic), turn.seconds());
        });
    }
}
