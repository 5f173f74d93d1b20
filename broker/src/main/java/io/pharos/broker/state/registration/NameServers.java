package io.pharos.broker.state.registration;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.AccessKeys;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.TopicTable;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.remoting.Connection;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.WorkerPool;
import io.pharos.server.RemotingSetup;
import io.pharos.server.peer.BuildCheck;
import io.pharos.server.peer.Peers;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The broker's registration with its name servers, with the threads and connections that it needs. Thread-safe. */
public final class NameServers implements AutoCloseable {
    private static final Duration UNREGISTER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FIRST_REGISTER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    /** The name servers of a Pharos release before 1.5, which get no request but the query of their build. */
    private final Set<String> tooOld = ConcurrentHashMap.newKeySet();

    private final @Nullable Supplier<Credential> credential;
    private final NameServerCalls calls = new NameServerCalls();
    private final EventLoop loop;
    private final WorkerPool lookups;
    private final RemotingClient client;
    private final Registrar registrar;
    private volatile List<String> addresses;
    private final StoreIdentity store;
    private boolean started;
    private boolean withdrawn;
    private volatile long epoch;
    private final boolean discoversByDns;

    /** The registrar's thread, and the pool that resolves names. Closing the registration closes both. */
    public record Threads(EventLoop loop, WorkerPool lookups) {}

    /**
     * Does not register before {@link #announce}.
     *
     * @param state supplies the state to register; must not block
     * @param orderTopics receives the name servers' table of ordered topics; must not block
     * @param credential supplies the broker's current signing credential; null for none
     */
    public NameServers(
            BrokerConfig config,
            Supplier<BrokerState> state,
            Consumer<SortedMap<String, String>> orderTopics,
            @Nullable Supplier<Credential> credential,
            Threads threads,
            Scheduler timer,
            Clock clock)
            throws IOException {
        addresses = config.list(BrokerKeys.NAMESRV_ADDR);
        discoversByDns = config.get(BrokerKeys.FETCH_NAME_SRV_ADDR_BY_DNS_LOOKUP);
        client = new RemotingClient(
                "registrar",
                RemotingSetup.ofClient(config),
                calls.enterInto(RequestTable.builder()).build(),
                List.of(calls),
                clock,
                timer);
        this.credential = credential;
        loop = threads.loop;
        lookups = threads.lookups;
        registrar = new Registrar(
                config.identity(),
                settings(config).signedWith(credential),
                () -> inEpoch(state.get()),
                orderTopics,
                calls,
                new Registrar.Tools(this::connect, NameLookup.system(lookups), clock, loop, new SecureRandom()));
        registrar.advertise(config.get(BrokerKeys.ADVERTISED_ADDRESSES));
        store = new StoreIdentity(
                config.place(BrokerKeys.STORE_PATH_ROOT_DIR),
                config.identity().name(),
                config.identity().address(),
                AccessKeys.authenticates(config));
        FenceWarning fence = new FenceWarning(config.identity().name(), clock);
        registrar.describeStore(() -> Build.CURRENT.addTo(store.fields()), (response, brokerId) -> {
            store.responded(response, brokerId);
            fence.check(response.ext());
        });
    }

    private CompletableFuture<Connection> connect(String address) {
        return client.connect(address)
                .thenCompose(connection -> requireSupported(address, connection))
                .thenCompose(connection -> store.connected().thenApply(ready -> connection));
    }

    /** A name server that does not respond is accepted here, and its registration then fails with the reason. */
    private CompletableFuture<Connection> requireSupported(String address, Connection connection) {
        Peers overConnection = (same, query, timeout) ->
                connection.call(credential == null ? query : new SignedRequest(query, credential.get()), timeout);
        return BuildCheck.NAME_SERVER
                .refusalOf(overConnection, address, CHECK_TIMEOUT)
                .exceptionally(failure -> Optional.empty())
                .thenCompose(refusal -> {
                    if (refusal.isEmpty()) {
                        tooOld.remove(address);
                        return CompletableFuture.completedFuture(connection);
                    }
                    tooOld.add(address);
                    connection.close();
                    return CompletableFuture.failedFuture(new BuildCheck.TooOld(refusal.get()));
                });
    }

    public static RegistrarSettings settings(BrokerConfig config) {
        RegistrarSettings.Size size = RegistrarSettings.DEFAULT.size();
        return RegistrarSettings.DEFAULT
                .withSize(config.get(BrokerKeys.ENABLE_SINGLE_TOPIC_REGISTER) ? size.withoutParts() : size)
                .withRhythm(
                        Duration.ofMillis(config.get(BrokerKeys.REGISTER_NAME_SERVER_PERIOD)),
                        RegistrarSettings.DEFAULT.heartbeat())
                .withTimeout(Duration.ofMillis(config.get(BrokerKeys.REGISTER_BROKER_TIMEOUT_MILLS)));
    }

    public StoreIdentity store() {
        return store;
    }

    /** Registers the handlers for requests that name servers send to the broker's own port. */
    public void enter(RequestTable.Builder table) {
        calls.enterIntoServer(table);
    }

    /** Applies the keys that can change at run time. */
    public synchronized void configure(BrokerConfig config) {
        RegistrarSettings timing = settings(config);
        String zone = config.get(BrokerKeys.ZONE_NAME);
        registrar.configure(
                config.identity(), zone.isBlank() ? null : zone, timing.period(), timing.registrationTimeout());
        List<String> previous = addresses;
        addresses = config.list(BrokerKeys.NAMESRV_ADDR);
        if (started && !withdrawn && !addresses.equals(previous)) {
            registerWith(addresses);
        }
    }

    private void registerWith(List<String> nameServers) {
        if (discoversByDns) {
            registrar.startBehind(nameServers);
        } else {
            registrar.nameServers(nameServers);
        }
    }

    /** Unregisters until the next {@link #announce}. */
    public synchronized void withdraw() {
        if (started && !withdrawn) {
            withdrawn = true;
            registerWith(List.of());
        }
    }

    /** Name servers refuse a master whose state version is below that of the one they have. */
    private BrokerState inEpoch(BrokerState state) {
        TopicTable table = state.topics();
        DataVersion version = table.dataVersion();
        return new BrokerState(
                new TopicTable(
                        new DataVersion(epoch, version.timestamp(), version.counter()), table.topics(), table.others()),
                state.permission());
    }

    /** Registers in a role. The first call starts the registration. */
    public synchronized void announce(
            long brokerId, long masterEpoch, @Nullable String haAddress, Consumer<RegisterBroker.Answer> responses) {
        // In this order, so that a former master never registers id 0 with the epoch of its successor.
        registrar.role(brokerId, haAddress, responses);
        epoch = masterEpoch;
        registrar.registerNow();
        if (!started) {
            start();
        } else if (withdrawn) {
            withdrawn = false;
            registerWith(addresses);
        }
        store.announced(brokerId, announced());
    }

    private void start() {
        started = true;
        if (discoversByDns) {
            registrar.startBehind(addresses);
        } else {
            registrar.start(addresses);
        }
    }

    /** A topic was changed. */
    public void changed(String topic) {
        registrar.changed(topic);
    }

    /** The broker's permission has changed. */
    public void changed() {
        registrar.changed();
    }

    /**
     * Completes when the name servers have all changes so far, because a client that creates a topic queries its route
     * next. An unresponsive name server is waited for only briefly.
     */
    public CompletionStage<@Nullable Void> announced() {
        return registrar.announced(REGISTER_TIMEOUT);
    }

    /** As {@link #announced}, but waits longer, because the first registration must connect and load classes. */
    public CompletionStage<@Nullable Void> announcedAtStartup() {
        return registrar.announced(FIRST_REGISTER_TIMEOUT);
    }

    /** See {@link Registrar#routeUsage}. */
    public RouteUsage routeUsage(int ownTopics) {
        return registrar.routeUsage(ownTopics);
    }

    /** The registration status of each name server. */
    public List<NameServerStatus> status() {
        return registrar.status();
    }

    /** The name servers to ask for routes, those that work first. A standby registers with none, and still needs routes. */
    public List<String> forLookups() {
        List<String> linked = status().stream()
                .sorted(Comparator.comparing(status -> status.lastFailure() > status.lastSuccess()))
                .map(NameServerStatus::address)
                .toList();
        return (linked.isEmpty() ? addresses : linked)
                .stream().filter(address -> !tooOld.contains(address)).toList();
    }

    /** The name servers that have accepted the registration. */
    public List<String> registeredWith() {
        return status().stream()
                .filter(NameServerStatus::registered)
                .map(NameServerStatus::address)
                .toList();
    }

    /** Unregisters from all name servers, waiting a few seconds at most. */
    public Farewell leave() {
        return registrar.unregister(UNREGISTER_TIMEOUT).join();
    }

    @Override
    public void close() {
        loop.close();
        client.close();
        lookups.close();
    }
}
