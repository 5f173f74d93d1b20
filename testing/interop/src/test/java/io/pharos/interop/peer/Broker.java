package io.pharos.interop.peer;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/**
 * An Apache RocketMQ or Pharos broker in its own process. It keeps its port, directory and options across restarts.
 * Thread-safe, except for {@link #restart}.
 */
public final class Broker implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);

    /** The broker implementation. */
    public enum Kind {
        /** Apache RocketMQ 5.5.0. */
        STOCK,
        /** Apache RocketMQ 4.9.7. */
        OLD_STOCK,
        /** Pharos. */
        PHAROS;

        /** The kind of broker under test: Pharos, or Apache RocketMQ with {@code -Dinterop.broker=STOCK}. */
        public static Kind subject() {
            return valueOf(System.getProperty("interop.broker", "PHAROS"));
        }
    }

    private final String name;
    private final String host;
    private final int port;
    private ChildJvm.Launch launch;
    private ChildJvm child;

    Broker(ChildJvm.Launch launch, BrokerSpec spec, int port) {
        this.launch = launch;
        this.name = spec.name();
        this.host = spec.host();
        this.port = port;
        this.child = ChildJvm.start(launch, true);
    }

    /** The broker's name. */
    public String name() {
        return name;
    }

    /** {@code host:port} as it registers. */
    public String address() {
        return host + ":" + port;
    }

    /** The port it listens on. */
    public int port() {
        return port;
    }

    /** Its process. */
    public ChildJvm child() {
        return child;
    }

    /** Waits until each name server lists the broker in the route of the topic with the broker's name. */
    public Broker awaitRegistered(NameServer... servers) {
        for (NameServer server : servers) {
            awaiting(name + " at " + server.address())
                    .until(() -> server.route(name).body().contains("\"" + address() + "\""));
        }
        return this;
    }

    /** Returns a wait with a timeout that covers startup on a busy machine. It fails early if the broker exits. */
    public ConditionFactory awaiting(String what) {
        return await(what)
                .atMost(START)
                .failFast("broker " + name + " has ended; see " + launch.directory(), () -> !child.isAlive())
                .ignoreExceptions();
    }

    /** Lets it run another build of Pharos from its next start on. */
    public void install(String classpath) {
        launch = new ChildJvm.Launch(
                launch.prefix(),
                launch.directory(),
                classpath,
                launch.options(),
                launch.mainClass(),
                launch.arguments());
    }

    /** Lets another kind of broker run with the same file from its next start on. */
    public void install(Kind kind) {
        String file = launch.directory().resolve("broker.conf").toString();
        Release release = kind == Kind.OLD_STOCK ? Release.V4_9_7 : Release.V5_5_0;
        launch = kind == Kind.PHAROS
                ? PharosBroker.launch(launch.prefix(), launch.directory(), Lab.ownClasspath(), file)
                : ApacheBroker.launch(launch.prefix(), launch.directory(), release, release.options(), file);
    }

    /** Starts it again after its process has ended. */
    public void restart() {
        child.close();
        child = ChildJvm.start(launch, true);
    }

    @Override
    public void close() {
        child.close();
    }
}
