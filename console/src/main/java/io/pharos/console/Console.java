package io.pharos.console;

import io.javalin.Javalin;
import io.javalin.compression.CompressionStrategy;
import io.javalin.config.JavalinConfig;
import io.pharos.base.Clock;
import io.pharos.console.api.ClusterApi;
import io.pharos.console.auth.Logins;
import io.pharos.console.auth.UsersFile;
import io.pharos.console.http.Assets;
import io.pharos.console.http.RequestGuard;
import io.pharos.console.http.Router;
import io.pharos.console.http.SessionApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.EagerContentHandler;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;

/**
 * The web console. {@link #bind} is quick and reserves the port. {@link #start} loads the HTTP server and may run on
 * another thread; connections wait until it is done. Thread-safe.
 */
public final class Console implements AutoCloseable {
    private static final int MAX_THREADS = 24;
    private static final int MAX_CONNECTIONS = 256;
    private static final int IDLE_MILLIS_AT_LIMIT = 2_000;
    private static final int MAX_REQUEST_BYTES = 1 << 20;

    /** A proxy for single sign-on passes on its cookies, which hold tokens, and may list all groups of a person. */
    private static final int MAX_HEADER_BYTES = 64 << 10;

    private final ConsoleConfig config;
    private final Clock clock;
    private final @Nullable UsersFile users;
    private final @Nullable Https https;
    private final ServerSocketChannel channel;
    private @Nullable ClusterApi api;
    private @Nullable Javalin server;

    private Console(
            ConsoleConfig config,
            Clock clock,
            @Nullable UsersFile users,
            @Nullable Https https,
            ServerSocketChannel channel) {
        this.config = config;
        this.clock = clock;
        this.users = users;
        this.https = https;
        this.channel = channel;
    }

    /**
     * Checks the settings and opens the port.
     *
     * @throws java.net.BindException if the address is taken or not local
     * @throws IOException with cause and remedy if the settings are unsafe or the users file is unusable
     */
    public static Console bind(ConsoleConfig config, Clock clock) throws IOException {
        InetSocketAddress listen = config.listen();
        if (listen.isUnresolved()) {
            throw new IOException("unknown host " + listen.getHostString() + "; listen on a local address");
        }
        if (!config.hasLogin()
                && !(listen.getAddress().isLoopbackAddress()
                        && config.hostNames().isEmpty())) {
            throw new IOException("a console that other hosts can reach requires a login; create a users file with"
                    + " 'pharos console add-user' and give it to the console, or listen on 127.0.0.1");
        }
        UsersFile users = config.users() == null ? null : UsersFile.openOrExpect(config.users());
        Https https = config.https() == null ? null : new Https(config.https(), clock);
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(listen, MAX_CONNECTIONS);
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
        return new Console(config, clock, users, https, channel);
    }

    /** The address for a browser on this host. */
    public String url() {
        InetAddress address = config.listen().getAddress();
        String host = address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
        return (https == null ? "http://" : "https://") + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + channel.socket().getLocalPort() + config.prefix().path();
    }

    /** Starts to serve, unless the console is already closed. */
    public synchronized void start() {
        if (channel.isOpen()) {
            ClusterApi cluster = new ClusterApi(config.cluster(), config.probeTimeout(), clock);
            api = cluster;
            server = Javalin.start(javalin -> configure(javalin, cluster));
        }
    }

    /** Takes a sample for the charts now, once it has started. */
    synchronized void sample() {
        Objects.requireNonNull(api).sample();
    }

    /** The method and path of each route, once it has started. */
    synchronized List<String> routes() {
        return Objects.requireNonNull(server).unsafe.internalRouter.allHttpHandlers().stream()
                .map(route -> route.endpoint.method + " " + route.endpoint.path)
                .toList();
    }

    private void configure(JavalinConfig javalin, ClusterApi cluster) {
        javalin.startup.showJavalinBanner = false;
        javalin.startup.showOldJavalinVersionWarning = false;
        javalin.startup.startupWatcherEnabled = false;
        javalin.http.maxRequestSize = MAX_REQUEST_BYTES;
        javalin.http.compressionStrategy = CompressionStrategy.NONE;
        javalin.http.prefer405over404 = true;
        QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, 2);
        threads.setName("console");
        threads.setStopTimeout(1000);
        javalin.jetty.threadPool = threads;
        // A request gets a thread only when its body has arrived, or is larger than this buffer.
        javalin.jetty.modifyServer(jetty -> jetty.setHandler(new EagerContentHandler(
                new EagerContentHandler.RetainedContentLoaderFactory(Router.BUFFERED_BODY_BYTES, -1, false))));
        javalin.jetty.addConnector(this::connector);

        Set<String> hostNames = new HashSet<>(config.hostNames());
        hostNames.add(config.listen().getHostString());
        Logins sessions = new Logins(users, config.signIn().clusterUsers() ? cluster.users() : null, clock);
        Assets assets = new Assets(config.prefix());
        javalin.routes.before(new RequestGuard(config.hasLogin(), hostNames, assets.importMapHash()));
        Router router = new Router(javalin.routes, sessions, config.signIn());
        new SessionApi(sessions, config.prefix()).register(router);
        cluster.register(router);
        assets.register(javalin.routes);
    }

    private ServerConnector connector(Server jetty, HttpConfiguration http) {
        // RequestGuard checks the host name.
        http.addCustomizer(new SecureRequestCustomizer(false));
        http.addCustomizer(config.prefix());
        http.setRequestHeaderSize(MAX_HEADER_BYTES);
        ServerConnector connector = new ServerConnector(
                jetty, 1, 1, AbstractConnectionFactory.getFactories(https, new HttpConnectionFactory(http)));
        try {
            connector.open(channel);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        NetworkConnectionLimit limit = new NetworkConnectionLimit(MAX_CONNECTIONS, connector);
        limit.setEndPointIdleTimeout(IDLE_MILLIS_AT_LIMIT);
        jetty.addBean(limit);
        return connector;
    }

    /** Running drains end, and their brokers stay read-only. */
    @Override
    public synchronized void close() {
        if (server != null) {
            server.stop();
        }
        if (api != null) {
            api.close();
        }
        try {
            channel.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
