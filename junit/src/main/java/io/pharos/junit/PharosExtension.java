package io.pharos.junit;

import io.pharos.client.PharosClient;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Runs a name server and a broker in the test's JVM, on free loopback ports. In a static field they serve the whole class; in
 * an instance field each test gets new ones; see also {@link #forWholeRun}. Tests may declare parameters of this type and of {@link PharosClient}.
 * Thread-safe.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final PharosExtension PHAROS = new PharosExtension().withTopic("orders");
 * }</pre>
 */
public final class PharosExtension
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final int DEFAULT_QUEUES = 4;

    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, Consumer<Servers>> creations = new LinkedHashMap<>();
    private boolean lastsWholeRun;
    private boolean servesGrpc;
    private @Nullable Servers servers;

    /** The run, or the outermost class or test, that uses the servers. */
    private @Nullable String owner;

    /** Sets a key of the broker's configuration, before the start. */
    public synchronized PharosExtension withSetting(String key, String value) {
        if (servers != null) {
            throw new IllegalStateException("the broker is running; call withSetting where the extension is declared");
        }
        settings.put(key, value);
        return this;
    }

    /** Makes the broker serve the gRPC API at {@link #grpcEndpoint}, before the start. It needs Netty 4.2. */
    public synchronized PharosExtension withGrpc() {
        if (servers != null && !servesGrpc) {
            throw new IllegalStateException("the broker is running; call withGrpc where the extension is declared");
        }
        servesGrpc = true;
        return this;
    }

    /** As {@link #withTopic(String, int, Map)}, with 4 queues and no attributes. */
    public PharosExtension withTopic(String name) {
        return withTopic(name, DEFAULT_QUEUES, Map.of());
    }

    /**
     * Creates a topic at the start, or now if the servers are running. It then returns once clients can find the topic.
     *
     * @param attributes such as {@code dedup.window}
     * @throws IllegalArgumentException if the broker refuses it
     */
    public synchronized PharosExtension withTopic(String name, int queues, Map<String, String> attributes) {
        Map<String, String> copy = Map.copyOf(attributes);
        return create("topic " + name, started -> started.createTopic(name, queues, copy));
    }

    /**
     * Creates a consumer group at the start, or now if the servers are running. Consumers create a group with the default settings
     * by themselves.
     *
     * @param maxRetries the retry limit of the consumers that set none, and of all that pop
     * @param attributes such as {@code lite.bind.topic}
     * @throws IllegalArgumentException if the broker refuses it
     */
    public synchronized PharosExtension withGroup(String name, int maxRetries, Map<String, String> attributes) {
        return createGroup(name, maxRetries, false, attributes);
    }

    /** As {@link #withGroup}, for a group whose gRPC consumers receive each queue in order. */
    public synchronized PharosExtension withOrderedGroup(String name, int maxRetries, Map<String, String> attributes) {
        return createGroup(name, maxRetries, true, attributes);
    }

    private PharosExtension createGroup(String name, int maxRetries, boolean ordered, Map<String, String> attributes) {
        if (maxRetries < 0) {
            throw new IllegalArgumentException("maxRetries is " + maxRetries + "; use 0 or more");
        }
        Map<String, String> copy = Map.copyOf(attributes);
        return create("group " + name, started -> started.createGroup(name, maxRetries, ordered, copy));
    }

    private PharosExtension create(String resource, Consumer<Servers> creation) {
        if (servers == null) {
            creations.put(resource, creation);
        } else {
            creation.accept(servers);
        }
        return this;
    }

    /**
     * Keeps the servers running until the last test class has ended. Use it in a static field of a base class, when something outlives
     * a class and keeps the servers' address, as Spring's cached application context does.
     */
    public synchronized PharosExtension forWholeRun() {
        lastsWholeRun = true;
        return this;
    }

    /** The name server's {@code host:port}, for any client. */
    public String nameServer() {
        return running().nameServer.address();
    }

    /**
     * The {@code host:port} for gRPC clients.
     *
     * @throws IllegalStateException without {@link #withGrpc}
     */
    public String grpcEndpoint() {
        int port = running().grpcPort;
        if (port == 0) {
            throw new IllegalStateException("the broker serves no gRPC; call withGrpc where the extension is declared");
        }
        return "127.0.0.1:" + port;
    }

    /** A connected client. It is closed, with its producers and consumers, when the servers stop. */
    public PharosClient client() {
        return running().client;
    }

    /** The time on the broker's clock. */
    public Instant now() {
        return Instant.ofEpochMilli(running().clock.wallMillis());
    }

    /**
     * Moves the broker's clock forward. Timed and delayed messages, retries, transaction checks and pop leases that become due
     * follow within about a second. Timeouts and the clocks of clients do not move.
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the clock cannot go back; pass a positive duration");
        }
        running().clock.advance(time);
    }

    /** Starts on first use, because another extension may need the address before this one's turn. */
    private synchronized Servers running() {
        if (servers != null) {
            return servers;
        }
        Servers started = new Servers(settings, servesGrpc);
        try {
            creations.values().forEach(creation -> creation.accept(started));
        } catch (RuntimeException failure) {
            started.close();
            throw failure;
        }
        servers = started;
        return started;
    }

    private synchronized void enter(ExtensionContext context) {
        Servers unused = running();
        if (owner == null) {
            ExtensionContext scope = lastsWholeRun ? context.getRoot() : context;
            owner = scope.getUniqueId();
            if (lastsWholeRun) {
                scope.getStore(ExtensionContext.Namespace.GLOBAL).put(this, new StopAtEnd());
            }
        }
    }

    /** JUnit closes it at the end of the run. */
    @SuppressWarnings("deprecation") // JUnit before 5.13 does not close a plain AutoCloseable.
    private final class StopAtEnd implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            stop();
        }
    }

    private synchronized boolean isOwner(ExtensionContext context) {
        return context.getUniqueId().equals(owner);
    }

    private void leave(ExtensionContext context) {
        if (isOwner(context)) {
            stop();
        }
    }

    /** Stops the servers and deletes their files. Only a use outside JUnit needs to call it. */
    public void stop() {
        Servers stopping;
        synchronized (this) {
            stopping = servers;
        }
        if (stopping != null) {
            // Without the lock, because closing waits for listeners, which may use the extension.
            stopping.close();
            synchronized (this) {
                servers = null;
                owner = null;
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == PharosExtension.class || type == PharosClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == PharosClient.class ? client() : this;
    }
}
