package io.pharos.app.generated.cluster;

import io.pharos.base.Clock;
import io.pharos.broker.SettlingBroker;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.http.HttpPort;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** The machine of one broker: its address, its settings and its disk. */
final class Node {
    private final BrokerNode server;
    private final Path store;
    private final Path image;
    private final SkippingClock clock;
    private SettlingBroker broker;

    /** 0 until a gRPC client needs it. */
    private int grpcPort;

    Node(BrokerNode server, Clock shared) {
        this.server = server;
        store = server.directory();
        image = store.resolveSibling(store.getFileName() + ".image");
        clock = new SkippingClock(shared);
        server.setClock(clock);
        server.setFactory((config, serverClock) -> {
            broker = new SettlingBroker(config, serverClock);
            return broker.broker();
        });
    }

    String address() {
        return server.address();
    }

    boolean isRunning() {
        return broker != null;
    }

    boolean isMaster() {
        return isRunning() && broker.isMaster();
    }

    long logEnd() {
        return broker.logEnd();
    }

    void settle() {
        if (isRunning()) {
            broker.settle();
        }
    }

    /** Null while it does not run. */
    SettlingBroker broker() {
        return broker;
    }

    /** Lets time pass on the monotonic clock, by which the broker watches its clients. */
    void idle(Duration time) {
        broker.scanForStuckQueues();
        clock.skipMonotonic(time);
        broker.scanForStuckQueues();
    }

    /** Lets a moment pass on that clock. */
    void skip(Duration time) {
        clock.skipMonotonic(time);
    }

    int grpcPort() {
        if (grpcPort == 0) {
            grpcPort = TestPorts.reserve();
            try {
                broker.serveGrpc(grpcPort);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return grpcPort;
    }

    /** Opens the port if it is not open yet. */
    int httpPort() {
        BrokerCore core = broker.broker().core();
        if (core.httpPort() == 0) {
            try {
                HttpPort.open(core, 0);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return core.httpPort();
    }

    void start() {
        try {
            server.launch();
        } catch (Exception failure) {
            throw new IllegalStateException("the broker does not start: " + failure.getMessage(), failure);
        }
    }

    void stop() {
        if (isRunning()) {
            server.stop();
            broker = null;
            grpcPort = 0;
        }
    }

    /** Changes a setting for the next start. */
    void set(String key, String value) {
        server.set(key + "=" + value);
    }

    /** Stops the broker, and puts its store aside for {@link #revertToImage}. */
    void unmount() {
        stop();
        Directories.move(store, image);
    }

    /** Gives a new node a copy of this store. */
    void cloneTo(Node other) {
        takeImage();
        Directories.move(image, other.store);
    }

    /** Copies the store as a killed process would leave it now. */
    void takeImage() {
        settle();
        // A background thread can rename a temporary file between the listing and the copy.
        Patience.until("the store is copied", () -> {
            Set<String> segments = segmentsIn(store);
            broker.betweenSnapshots(() -> {
                Directories.delete(image);
                Directories.copy(store, image);
            });
            // No crash leaves queues from before a segment's deletion beside a log from after it.
            return segmentsIn(image).containsAll(segments);
        });
    }

    private static Set<String> segmentsIn(Path directory) {
        String[] names = directory.resolve("commitlog").toFile().list((parent, name) -> name.matches("[0-9]+"));
        return names == null ? Set.of() : Set.of(names);
    }

    /** Stops the broker, and undoes all that it has written since {@link #takeImage}. */
    void revertToImage() {
        stop();
        Directories.delete(store);
        Directories.move(image, store);
    }
}
