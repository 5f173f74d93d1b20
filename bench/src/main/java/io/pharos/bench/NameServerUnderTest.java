package io.pharos.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A running name server with a cluster layout registered over one connection per broker. Owned by one thread. */
final class NameServerUnderTest implements AutoCloseable {
    private final Server server;
    private final ClusterLayout layout;
    private final List<PlainBody> bodies = new ArrayList<>();
    private final Generator brokers;

    NameServerUnderTest(Server server, ClusterLayout layout) throws IOException {
        this.server = server;
        this.layout = layout;
        for (int i = 0; i < layout.brokers(); i++) {
            bodies.add(new PlainBody(layout, i));
        }
        brokers = new Generator(server.port(), layout.brokers());
        reregister();
    }

    Server server() {
        return server;
    }

    ClusterLayout layout() {
        return layout;
    }

    /** Each broker registers once, with nothing changed. */
    void reregister() throws IOException {
        brokers.inTurns(Duration.ofMinutes(1), layout.brokers(), registrations(Traffics.Sequence.SAME_TOPICS));
    }

    /** Keeps connections and registrations alive while the other server has its turn. */
    void keepAlive() throws IOException {
        brokers.inTurns(Duration.ofMinutes(1), layout.brokers(), new Traffics.Heartbeats(layout));
    }

    /** All brokers register once, all at the same time, with one topic changed. */
    void changeAtOnce() throws IOException {
        brokers.keepInFlight(1, Duration.ZERO, registrations(Traffics.Sequence.ONE_CHANGED));
    }

    /** The first broker registers with one topic changed. */
    void changeOne() throws IOException {
        brokers.inTurns(Duration.ofSeconds(10), 1, registrations(Traffics.Sequence.ONE_CHANGED));
    }

    /** The brokers only respond to liveness probes for the given time. Returns the number of probes. */
    long listen(Duration time) throws IOException {
        return brokers.listen(time);
    }

    private Traffics.Registrations registrations(Traffics.Sequence sequence) {
        return new Traffics.Registrations(layout, bodies, sequence);
    }

    /** Measures registrations of one kind, one in flight, from each broker in turn. */
    void register(Traffics.Sequence sequence, Duration time, Consumer<Cost> result) throws IOException {
        Traffics.Registrations traffic = registrations(sequence);
        measure(() -> brokers.inTurns(time, Long.MAX_VALUE, traffic), result);
        if (sequence == Traffics.Sequence.ONE_CHANGED) {
            // The acknowledged changes must also be visible in the route.
            brokers.inTurns(Duration.ofSeconds(10), 1, new Traffics.QueuesOf(layout, bodies, traffic.lastTopic()));
        }
    }

    /** Measures heartbeats, one in flight per broker. */
    void heartbeat(Duration time, Consumer<Cost> result) throws IOException {
        measure(() -> brokers.keepInFlight(1, time, new Traffics.Heartbeats(layout)), result);
    }

    /** Measures traffic over connections of its own. */
    void query(int connections, int depth, Generator.Traffic traffic, Duration time, Consumer<Cost> result)
            throws IOException {
        try (Generator generator = new Generator(server.port(), connections)) {
            measure(() -> generator.keepInFlight(depth, time, traffic), result);
        }
    }

    /** The server's resource usage in one run. */
    record Cost(Generator.Run run, ProcessCost.Spent spent) {}

    /** A load that drives the server. */
    interface Driver {
        Generator.Run run() throws IOException;
    }

    void measure(Driver driver, Consumer<Cost> result) throws IOException {
        ProcessCost before = ProcessCost.of(server.pid());
        Generator.Run run = driver.run();
        result.accept(new Cost(run, ProcessCost.of(server.pid()).since(before)));
    }

    @Override
    public void close() throws IOException {
        brokers.close();
        server.close();
    }
}
