package io.pharos.client.route;

import io.pharos.base.Scheduler;
import io.pharos.protocol.extension.ExtensionCodes;
import io.pharos.protocol.extension.RouteChanged;
import io.pharos.protocol.extension.UnwatchRoutes;
import io.pharos.protocol.extension.WatchRoutes;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.RouteStates;
import io.pharos.protocol.route.WatchList;
import io.pharos.remoting.Connection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the routes of topics and notifies a listener of each change. A name server that supports watches pushes changes at
 * once; if none does, the watcher polls. It uses one name server at a time and moves to the next when that one fails. It
 * sends the revisions that it has, so that it receives only routes that differ.
 *
 * <pre>{@code
 * RoutePushes pushes = new RoutePushes();
 * RequestTable table = pushes.enterInto(RequestTable.builder()).build();
 * RemotingClient client = new RemotingClient("routes", config, table, List.of(pushes), clock, timer);
 * RouteWatcher watcher =
 *         new RouteWatcher(client::connect, pushes, WatcherSettings.of(nameServers), listener, timer, random);
 * watcher.watch("Orders");
 * }</pre>
 *
 * <p>Thread-safe. Nothing blocks; the listener receives the first state of a topic like any later one.
 */
public final class RouteWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteWatcher.class);

    private static final int TOPICS_PER_REQUEST = 1_000;
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final Connector connector;
    private final WatcherSettings settings;
    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final NameServers servers;
    private final WatchedRoutes routes;
    private @Nullable Session session;
    private boolean started;
    private boolean closed;
    private volatile @Nullable String lastFailure;

    /**
     * Creates a watcher, which connects when its first topic is added.
     *
     * @param connector opens connections to the name servers
     * @param pushes must be in the request table and among the listeners of the connector's client
     * @param listener receives the routes
     * @param scheduler runs polls, keep-alive requests and reconnections
     * @param random spreads attempts over time and name servers
     */
    public RouteWatcher(
            Connector connector,
            RoutePushes pushes,
            WatcherSettings settings,
            RouteListener listener,
            Scheduler scheduler,
            RandomGenerator random) {
        this.connector = connector;
        this.settings = settings;
        this.scheduler = scheduler;
        this.random = random;
        this.servers = new NameServers(
                settings.nameServers(), random.nextInt(settings.nameServers().size()));
        this.routes = new WatchedRoutes(listener);
        pushes.deliverTo(this);
    }

    /** Watches a topic, which need not exist; does nothing when it is watched already. */
    public synchronized void watch(String topic) {
        if (closed) {
            throw new IllegalStateException("the watcher is closed");
        }
        if (!routes.add(topic)) {
            return;
        }
        if (!started) {
            started = true;
            begin(servers.current(), false);
        } else if (session != null) {
            session.add(topic);
        }
    }

    /** Stops watching a topic. The listener is not called for it after this returns. */
    public synchronized void unwatch(String topic) {
        if (routes.remove(topic) && session != null) {
            session.remove(topic);
        }
    }

    /** Polls a watched topic now. Does nothing while the name server pushes changes. */
    public synchronized void refresh(String topic) {
        if (session != null && session.polls) {
            session.add(topic);
        }
    }

    /**
     * Checks now that pushes can arrive: leaves a name server that does not respond within a second, and ends the wait
     * for the next one. Does nothing with a single name server.
     */
    public synchronized void probe() {
        if (closed || !started || settings.nameServers().size() == 1) {
            return;
        }
        if (session == null) {
            begin(servers.current(), false);
        } else {
            session.probe();
        }
    }

    /** Why a name server was last abandoned; empty if none was. */
    public Optional<String> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /** Stops all watches. The connections stay open, because they belong to the connector's client. */
    @Override
    public synchronized void close() {
        closed = true;
        if (session != null) {
            session.end();
            session = null;
        }
    }

    /** Applies the changes that a name server has pushed. */
    synchronized void pushed(Connection connection, RouteChanged change) {
        Session current = session;
        if (current == null || !current.uses(connection)) {
            return;
        }
        try {
            RouteStates.decode(change.body()).forEach(routes::apply);
        } catch (RequestFailed unreadable) {
            // The name server sends the lost change again on a new connection.
            connection.close();
            current.lost(unreadable.remark());
        }
    }

    synchronized void connectionClosed(Connection connection) {
        Session current = session;
        if (current != null && current.uses(connection)) {
            current.lost("connection closed");
        }
    }

    private void begin(String address, boolean polls) {
        Session next = new Session(address, polls);
        session = next;
        next.open();
    }

    /** Starts the next session: a watch on the next name server, or polling once all have been tried. */
    private void nextSession(boolean withJitter) {
        session = null;
        String unwatchable = servers.unwatchable();
        if (servers.roundIsOver()) {
            servers.nextRound();
            if (unwatchable == null) {
                beginLater(settings.reconnectDelay().plus(jitter()));
            } else {
                begin(unwatchable, true);
            }
        } else if (withJitter) {
            beginLater(jitter());
        } else {
            begin(servers.current(), false);
        }
    }

    private void beginLater(Duration delay) {
        scheduler.schedule(delay, () -> {
            synchronized (this) {
                if (!closed && session == null) {
                    begin(servers.current(), false);
                }
            }
        });
    }

    private Duration jitter() {
        return Duration.ofNanos((long) (settings.reconnectDelay().toNanos() * random.nextDouble()));
    }

    /** The use of one name server, from connecting until it fails. All methods hold the watcher's lock. */
    private final class Session {
        private final String address;
        private final boolean polls;
        private @Nullable Connection connection;
        private Scheduler.@Nullable Cancellation timer;
        private boolean watchRequested;
        private boolean watching;
        private boolean probing;
        /** Other name servers that have yet to say whether they have a quorum. */
        private final Set<String> compared = new HashSet<>();

        private int rounds;

        Session(String address, boolean polls) {
            this.address = address;
            this.polls = polls;
        }

        void open() {
            CompletableFuture<Connection> unused =
                    connector.connect(address).whenComplete((opened, failure) -> locked(() -> opened(opened, failure)));
        }

        boolean uses(Connection other) {
            return other.equals(connection);
        }

        void add(String topic) {
            if (connection != null) {
                if (polls) {
                    poll(List.of(topic).iterator(), () -> {});
                } else {
                    requestWatch(List.of(topic));
                }
            }
        }

        void remove(String topic) {
            if (watchRequested) {
                sendUnwatch(ByteBuffer.wrap(routes.list(List.of(topic)).encode()));
            }
        }

        void probe() {
            Connection open = connection;
            if (open == null || !watching || probing) {
                return;
            }
            probing = true;
            CompletableFuture<Command> unused = open.call(
                            settings.outgoing(WatchRoutes.of(new WatchList(Map.of()))), PROBE_TIMEOUT)
                    .whenComplete((response, failure) -> locked(() -> {
                        probing = false;
                        if (response == null) {
                            open.close();
                            lostIfCurrent(String.valueOf(failure));
                            RouteWatcher.this.probe();
                        } else {
                            checkQuorum(response);
                        }
                    }));
        }

        /** A name server on the minority side of a partition keeps listing the old master, so one with a quorum is better. */
        private void checkQuorum(Command response) {
            if (response.ext().get(WatchRoutes.NO_QUORUM) == null) {
                return;
            }
            for (String other : settings.nameServers()) {
                if (session == this && !other.equals(address) && compared.add(other)) {
                    CompletableFuture<Command> unused = connector
                            .connect(other)
                            .thenCompose(to ->
                                    to.call(settings.outgoing(WatchRoutes.of(new WatchList(Map.of()))), PROBE_TIMEOUT))
                            .whenComplete((theirs, failure) -> locked(() -> moveIfQuorum(other, theirs)));
                }
            }
        }

        private void moveIfQuorum(String other, @Nullable Command theirs) {
            compared.remove(other);
            if (theirs != null
                    && theirs.code() == ResponseCode.SUCCESS
                    && theirs.ext().get(WatchRoutes.NO_QUORUM) == null) {
                LOG.info("leaving a name server without a controller quorum address=[{}] next=[{}]", address, other);
                end();
                servers.moveTo(other);
                begin(other, false);
            }
        }

        void lost(String reason) {
            lastFailure = Quoted.bounded(reason);
            if (servers.failed(address)) {
                LOG.info("name server lost address=[{}] reason=[{}]", address, lastFailure);
            } else {
                LOG.debug("name server still unreachable address=[{}] reason=[{}]", address, lastFailure);
            }
            end();
            // Other clients may have lost their connections at the same moment.
            nextSession(true);
        }

        void end() {
            if (timer != null) {
                timer.cancel();
            }
            if (watchRequested) {
                sendUnwatch(Command.NO_BODY);
            }
        }

        private void opened(@Nullable Connection opened, @Nullable Throwable failure) {
            if (opened == null || !opened.isOpen()) {
                lost(failure == null ? "connection closed" : String.valueOf(failure.getMessage()));
                return;
            }
            connection = opened;
            if (polls) {
                pollAll();
            } else {
                requestWatch(routes.topics());
            }
        }

        /** Watches topics, in chunks that bound the size of a request. */
        private void requestWatch(List<String> topics) {
            watchRequested = true;
            for (int from = 0; from == 0 || from < topics.size(); from += TOPICS_PER_REQUEST) {
                List<String> chunk = topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_REQUEST));
                call(WatchRoutes.of(routes.list(chunk)), this::onWatchResponse);
            }
        }

        private void onWatchResponse(Command response) {
            switch (response.code()) {
                case ResponseCode.SUCCESS -> {
                    RouteStates.decode(response.body()).forEach(routes::apply);
                    if (!watching) {
                        watching = true;
                        servers.succeeded();
                        keepAlive();
                    }
                    checkQuorum(response);
                }
                case ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.GO_AWAY ->
                    lost("code " + response.code());
                default -> {
                    LOG.info(
                            "routes cannot be watched address=[{}] code=[{}] reason=[{}]",
                            address,
                            response.code(),
                            Quoted.bounded(String.valueOf(response.remark())));
                    watchRequested = response.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
                    servers.cannotBeWatched(address);
                    end();
                    nextSession(false);
                }
            }
        }

        private void keepAlive() {
            timer = scheduler.schedule(
                    settings.keepAlive(),
                    () -> locked(() -> call(WatchRoutes.of(new WatchList(Map.of())), response -> {
                        if (response.code() == ResponseCode.SUCCESS) {
                            keepAlive();
                            checkQuorum(response);
                        } else {
                            lost("code " + response.code());
                        }
                    })));
        }

        private void pollAll() {
            poll(routes.topics().iterator(), () -> {
                timer = scheduler.schedule(settings.pollInterval(), () -> locked(this::nextRound));
            });
        }

        private void nextRound() {
            rounds++;
            if (rounds < settings.roundsToRetry()) {
                pollAll();
            } else {
                begin(servers.current(), false);
            }
        }

        /** Queries the topics one at a time. */
        private void poll(Iterator<String> topics, Runnable then) {
            if (!topics.hasNext()) {
                then.run();
                return;
            }
            String topic = topics.next();
            call(new GetRouteInfo(topic, true, false, null, routes.revision(topic)), response -> {
                String revision = GetRouteInfo.Answer.from(response.ext()).revision();
                switch (response.code()) {
                    case ResponseCode.SUCCESS -> routes.apply(topic, revision, RouteCodec.decode(response.body()));
                    case ResponseCode.TOPIC_NOT_EXIST -> routes.apply(topic, revision, null);
                    case ExtensionCodes.ROUTE_UNCHANGED -> LOG.trace("unchanged topic=[{}]", topic);
                    default -> {
                        lost("code " + response.code() + " " + response.remark());
                        return;
                    }
                }
                poll(topics, then);
            });
        }

        private void sendUnwatch(ByteBuffer topics) {
            if (connection != null && connection.isOpen()) {
                CompletableFuture<Command> unused = connection
                        .call(settings.outgoing(new UnwatchRoutes(topics)), settings.callTimeout())
                        .whenComplete((response, failure) -> LOG.debug("unwatched address=[{}]", address, failure));
            }
        }

        /** Sends a request. Any failure counts as the loss of the name server. */
        private void call(Request request, Consumer<Command> then) {
            Connection open = Objects.requireNonNull(connection, "connection");
            CompletableFuture<Command> unused = open.call(settings.outgoing(request), settings.callTimeout())
                    .whenComplete((response, failure) -> locked(() -> {
                        if (response == null) {
                            open.close();
                            lostIfCurrent(String.valueOf(failure));
                            return;
                        }
                        try {
                            then.accept(response);
                        } catch (RequestFailed unreadable) {
                            open.close();
                            lostIfCurrent(unreadable.remark());
                        }
                    }));
        }

        private void lostIfCurrent(String reason) {
            // The close event may have ended the session already.
            if (session == this) {
                lost(reason);
            }
        }

        /** Runs an action under the lock, unless the session has ended. */
        private void locked(Runnable action) {
            synchronized (RouteWatcher.this) {
                if (session == this) {
                    action.run();
                }
            }
        }
    }
}
