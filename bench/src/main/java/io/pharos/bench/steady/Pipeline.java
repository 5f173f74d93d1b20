package io.pharos.bench.steady;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.pharos.bench.process.LoadProcess;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.process.Processes;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** A producer, the servers of a system, and a listener. */
final class Pipeline implements Subject {
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);

    private final Servers servers;
    private final Closer opened;
    private final Path counter;
    private final LoadProcess producer;
    private final LoadProcess listener;
    private @Nullable LoadProcess reader;
    private long sent;

    /** What happens while the producer sends. */
    private interface Meanwhile {
        void run() throws IOException;
    }

    Pipeline(Servers servers, boolean printsStalls, Closer opened) throws IOException {
        this.servers = servers;
        this.opened = opened;
        counter = Files.createTempFile(Path.of("/dev/shm"), "bench-", "");
        opened.register(() -> Files.delete(counter));
        listener = start(ListenerProcess.class, Boolean.toString(printsStalls));
        producer = start(ProducerProcess.class, "");
    }

    private LoadProcess start(Class<?> main, String argument) throws IOException {
        return opened.register(new LoadProcess(Processes.java(
                List.of("-Xms1g", "-Xmx1g", "-XX:+AlwaysPreTouch"),
                Processes.OWN_CLASS_PATH,
                main.getName(),
                servers.client().name(),
                servers.address(),
                Servers.TOPIC,
                counter.toString(),
                argument)));
    }

    @Override
    public String label() {
        return servers.client().label;
    }

    @Override
    public List<Long> compilingPids() {
        return Stream.concat(servers.pids().stream(), Stream.of(producer.pid(), listener.pid()))
                .toList();
    }

    /** The number of messages in the topic. */
    long sent() {
        return sent;
    }

    /** Sends at a rate, or at the highest one for 0, and fetches the servers' metrics meanwhile. */
    Map<String, Double> send(int rate, Duration time) throws IOException {
        return measure(rate, () -> {
            for (long i = time.dividedBy(SCRAPE_INTERVAL); i > 0; i--) {
                Machine.pause(SCRAPE_INTERVAL);
                scrape();
            }
            Machine.pause(Duration.ofNanos(time.toNanos() % SCRAPE_INTERVAL.toNanos()));
        });
    }

    /** Sends at a rate for as long as a new consumer group needs to read the topic's first messages. */
    Map<String, Double> sendBesideReader(int rate, int backlog) throws IOException {
        LoadProcess process = reader == null ? start(ReaderProcess.class, "") : reader;
        reader = process;
        String unused = process.call("start " + backlog);
        long start = System.nanoTime();
        Map<String, Double> figures = measure(rate, () -> process.call("finish"));
        figures.put("backlog: seconds", (System.nanoTime() - start) / 1e9);
        return figures;
    }

    private void scrape() throws IOException {
        for (URI metrics : servers.metrics()) {
            try (InputStream response = metrics.toURL().openStream()) {
                response.transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    private Map<String, Double> measure(int rate, Meanwhile meanwhile) throws IOException {
        Map<Long, ProcessCost> before = Maps.toMap(compilingPids(), ProcessCost::of);
        String unused = producer.call("start " + rate);
        long start = System.nanoTime();
        meanwhile.run();
        String[] response = producer.call("stop").split(" ", -1);
        sent = Long.parseLong(response[0]);
        Histogram deliveries = Latencies.parse(listener.call(Long.toString(sent)));
        double seconds = (System.nanoTime() - start) / 1e9;
        double messages = (double) deliveries.getTotalCount();

        Map<String, Double> figures = new HashMap<>(Latencies.figures("delivery", deliveries));
        if (rate > 0) {
            figures.putAll(Latencies.figures("send", Latencies.parse(response[1])));
        }
        figures.put("messages/s", messages / seconds);
        figures.put("CPU of servers, us", microsSince(before, servers.pids()) / messages);
        figures.put("CPU of producer, us", microsSince(before, List.of(producer.pid())) / messages);
        figures.put("CPU of listener, us", microsSince(before, List.of(listener.pid())) / messages);
        return figures;
    }

    private static double microsSince(Map<Long, ProcessCost> before, List<Long> pids) {
        return before.entrySet().stream()
                .filter(process -> pids.contains(process.getKey()))
                .mapToDouble(process -> ProcessCost.of(process.getKey())
                                .since(process.getValue())
                                .workNanos()
                        / 1e3)
                .sum();
    }
}
