package io.pharos.bench.client;

import com.google.common.util.concurrent.Uninterruptibles;
import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.subject.MessagingSystem;
import io.pharos.bench.subject.Subject;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures the latency of sends to one system while a consumer reads topics that the page cache lacks. */
final class CatchUp implements Subject, Closeable {
    private static final String SENT_TO = "tail";

    /** Neighboring topics share pages of Pharos's log. This is prime to the number of topics. */
    private static final int STRIDE = 5;

    private final MessagingSystem system;
    private final LoadProcess separate;
    private final Iterator<String> unread;
    private final int messagesPerTopic;
    private final int topicsPerRead;

    /** Empties the page cache once, and divides the topics among the rounds. */
    CatchUp(MessagingSystem system, List<String> topics, int messagesPerTopic, int rounds) throws IOException {
        this.system = system;
        this.messagesPerTopic = messagesPerTopic;
        topicsPerRead = topics.size() / rounds / 2;
        unread = IntStream.range(0, topics.size())
                .mapToObj(i -> topics.get(i * STRIDE % topics.size()))
                .iterator();
        system.createTopic(SENT_TO);
        system.restartCold();
        separate = SeparateConsumer.start(system, messagesPerTopic);
    }

    @Override
    public String label() {
        return system.label();
    }

    /** Returns the figures by name. */
    Map<String, Double> round(Duration alone) {
        Map<String, Double> figures = new TreeMap<>();
        figures.put(
                "send p99 alone, ms",
                ClientWorkloads.sendP99(system.sender(SENT_TO), () -> Uninterruptibles.sleepUninterruptibly(alone)));
        List<String> topics = takeUnread();
        beside("catch-up from the disk", topics, separate::call, figures);
        beside("catch-up from the page cache", topics, separate::call, figures);
        beside(
                "catch-up from the disk, in the producer's JVM",
                takeUnread(),
                topic -> ClientWorkloads.consumeCold(system, "", topic, messagesPerTopic),
                figures);
        return figures;
    }

    private List<String> takeUnread() {
        return Stream.generate(unread::next).limit(topicsPerRead).toList();
    }

    private void beside(String name, List<String> topics, Consumer<String> reader, Map<String, Double> figures) {
        double p99 = ClientWorkloads.sendP99(system.sender(SENT_TO), () -> {
            long start = System.nanoTime();
            topics.forEach(reader);
            figures.put(name + ": messages/s", 1e9 * topicsPerRead * messagesPerTopic / (System.nanoTime() - start));
        });
        figures.put(name + ": send p99, ms", p99);
    }

    @Override
    public void close() {
        separate.close();
    }
}
