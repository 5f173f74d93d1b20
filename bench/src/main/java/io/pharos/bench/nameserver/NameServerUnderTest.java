package io.pharos.bench.nameserver;

import io.pharos.bench.load.Generator;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import io.pharos.bench.subject.Subject;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A running name server with a cluster layout registered over one connection per broker. Owned by one thread. */
final class NameServerUnderTest implements Subject, Closeable {
    private final String label;
    private final Server server;
    private final ClusterLayout layout;
    private final List<PlainBody> bodies = new ArrayList<>();
    private final Generator brokers;

    NameServerUnderTest(String label, Server server, ClusterLayout layout) throws IOException {
        this.label = label;
        this.server = server;
        this.layout = layout;
        for (int i = 0; i < layout.brokers(); i++) {
            bodies.add(new PlainBody(layout, i));
        }
        brokers = new Generator(server.port(), layout.brokers());
        reregister();
    }

    @Override
    public String label() {
        return label;
    }

    /** Each broker registers once, with nothing changed. */
    private void reregister() throws IOException {
        brokers.inTurns(Duration.ofMinutes(1), layout.brokers(), registrations(Traffics.Sequence.SAME_TOPICS));
    }

    /** Keeps connections and registrations alive while the other server has its turn. */
    @Override
    public void resume() throws IOException {
        brokers.inTurns(Duration.ofMinutes(1), layout.brokers(), new Traffics.Heartbeats(layout));
    }

    private Traffics.Registrations registrations(Traffics.Sequence sequence) {
        return new Traffics.Registrations(layout, bodies, sequence);
    }

    /** Measures registrations of one kind, one in flight, from each broker in turn. */
    Map<String, Double> register(Traffics.Sequence sequence, Duration time) throws IOException {
        Traffics.Registrations traffic = registrations(sequence);
        Map<String, Double> figures = measure(() -> brokers.inTurns(time, Long.MAX_VALUE, traffic));
        if (sequence == Traffics.Sequence.ONE_CHANGED) {
            // The acknowledged changes must also be visible in the route.
            brokers.inTurns(Duration.ofSeconds(10), 1, new Traffics.QueuesOf(layout, bodies, traffic.lastTopic()));
        }
        return figures;
    }

    /** Measures heartbeats, one in flight per broker. */
    Map<String, Double> heartbeat(Duration time) throws IOException {
        return measure(() -> brokers.keepInFlight(1, time, new Traffics.Heartbeats(layout)));
    }

    /** Measures traffic over connections of its own. */
    Map<String, Double> query(int connections, int depth, Generator.Traffic traffic, Duration time) throws IOException {
        try (Generator generator = new Generator(server.port(), connections)) {
            return measure(() -> generator.keepInFlight(depth, time, traffic));
        }
    }

    private Map<String, Double> measure(Broker.Driver driver) throws IOException {
        ProcessCost before = ProcessCost.of(server.pid());
        Generator.Run run = driver.run();
        return run.figures(
                "request", run.requests(), ProcessCost.of(server.pid()).since(before));
    }

    @Override
    public void close() throws IOException {
        brokers.close();
        server.close();
    }
}
