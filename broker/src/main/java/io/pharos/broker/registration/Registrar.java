package io.pharos.broker.registration;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the broker registered with every name server: at once when it starts and on any change, and again every period.
 * Each name server is a matter of its own: one that is dead, hangs or refuses delays no other. The loss of a connection
 * is heard of, and is followed by a new one and a whole registration.
 *
 * <pre>{@code
 * NameServerCalls calls = new NameServerCalls();
 * RequestTable table = calls.enterInto(RequestTable.builder()).build();
 * RemotingClient client = new RemotingClient("namesrv", config, table, List.of(calls), clock, timer);
 * Registrar registrar = new Registrar(self, settings, state, orderTopics, calls, new Registrar.Tools(client::connect, ...));
 * registrar.start(nameServers);
 * }</pre>
 *
 * <p>Thread-safe; nothing blocks. All work is done on the scheduler's thread, large registrations are encoded there: it
 * should be a loop of the registrar's own, which outlives it. Changes are collected for a moment, so a burst of them is
 * announced once; a change during a registration is announced after it, so a name server never has two under way.
 */
public final class Registrar {
    private static final Logger LOG = LoggerFactory.getLogger(Registrar.class);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;

    /** For a name server that was taken from the list. */
    private static final Duration REMOVAL_BOUND = Duration.ofSeconds(3);

    private final RegistrarSettings settings;
    private final Announcer announcer;
    private final Scheduler scheduler;
    private final LinkSurroundings around;
    private final Object lock = new Object();

    /** Changed on the scheduler's thread; read on any. */
    private volatile Map<String, NameServerLink> links = Map.of();

    /** Names of name servers whose addresses are looked for. */
    private volatile List<String> sought = List.of();

    /** What has changed and is not announced yet. */
    private Due due = Due.NOTHING;

    private volatile RegistrationProfile profile;
    private Scheduler.@Nullable Cancellation discovering;
    private boolean flushComes;
    private boolean leaving;

    /**
     * Creates a registrar that does nothing yet.
     *
     * @param self who registers
     * @param state what is registered; asked on the scheduler's thread, must not block
     * @param orderTopics is given, on the scheduler's thread, the table of ordered topics that comes with the answer to a
     *     registration: {@code broker:queues;broker:queues} by topic; must not block
     * @param calls what has been entered into the client that makes the connections
     */
    public Registrar(
            BrokerIdentity self,
            RegistrarSettings settings,
            Supplier<BrokerState> state,
            Consumer<SortedMap<String, String>> orderTopics,
            NameServerCalls calls,
            Tools tools) {
        this.settings = settings;
        this.scheduler = tools.scheduler;
        this.announcer = new Announcer(state, tools.clock, settings.size());
        this.profile = new RegistrationProfile(self, null, settings, 0, null, response -> {});
        this.around = new LinkSurroundings(
                () -> profile,
                announcer,
                orderTopics,
                tools.connector,
                tools.lookup,
                tools.clock,
                tools.scheduler,
                tools.random,
                new LogLimiter(tools.clock, "name servers", LOG_PERIOD, LOG_LINES));
        calls.deliverTo(this::connectionClosed);
    }

    /**
     * What a registrar works with.
     *
     * @param scheduler a loop of its own
     * @param random spreads attempts
     */
    public record Tools(
            NameServerConnector connector,
            NameLookup lookup,
            Clock clock,
            Scheduler scheduler,
            RandomGenerator random) {}

    /**
     * Begins to register.
     *
     * @param nameServers {@code host:port} of each; may be empty
     */
    public void start(Collection<String> nameServers) {
        nameServers(nameServers);
        scheduler.every(settings.lookup(), () -> links.values().forEach(NameServerLink::lookUp));
    }

    /**
     * Begins to register as {@link #start} does, but with a name server at each address that a name has, such as the pods
     * behind a service. A later call replaces the names.
     *
     * @param names {@code host:port} of each; looked up again every {@link RegistrarSettings#lookup}
     */
    public void startBehind(Collection<String> names) {
        List<String> wanted = List.copyOf(names);
        sought = wanted;
        NameServerDiscovery discovery = new NameServerDiscovery(wanted, around.lookup(), scheduler, found -> {
            if (wanted.equals(sought)) {
                nameServers(found);
            }
        });
        if (wanted.isEmpty()) {
            nameServers(wanted);
        }
        discovery.look();
        synchronized (lock) {
            if (discovering != null) {
                discovering.cancel();
            }
            discovering = scheduler.every(settings.lookup(), discovery::look);
        }
    }

    /**
     * Registers again if the advertised address, the zone or the timing has changed.
     *
     * @param zone null for none
     * @param period between two full registrations
     * @param timeout for the response to a registration
     */
    public synchronized void configure(BrokerIdentity self, @Nullable String zone, Duration period, Duration timeout) {
        RegistrationProfile next = new RegistrationProfile(
                self,
                zone,
                settings.withRhythm(period, settings.heartbeat()).withTimeout(timeout),
                profile.brokerId(),
                profile.haAddress(),
                profile.responses());
        if (!next.equals(profile)) {
            profile = next;
            changed();
        }
    }

    /**
     * Registers with another id or replication address.
     *
     * @param brokerId 0 for a master
     * @param haAddress null for none
     * @param responses receives what name servers say about the master; must not block
     */
    public synchronized void role(
            long brokerId, @Nullable String haAddress, Consumer<RegisterBroker.Answer> responses) {
        profile = new RegistrationProfile(
                profile.self(), profile.zone(), profile.settings(), brokerId, haAddress, responses);
        changed();
    }

    /** Goes over to other name servers: takes leave of those that are not among them, registers with those that are new. */
    public void nameServers(Collection<String> addresses) {
        Set<String> wanted = new LinkedHashSet<>(addresses);
        later(() -> {
            if (isLeaving()) {
                return;
            }
            Map<String, NameServerLink> next = new LinkedHashMap<>();
            List<NameServerLink> fresh = new ArrayList<>();
            for (String address : wanted) {
                NameServerLink link = links.get(address);
                if (link == null) {
                    link = new NameServerLink(address, around);
                    fresh.add(link);
                }
                next.put(address, link);
            }
            links.forEach((address, link) -> {
                if (!next.containsKey(address)) {
                    remove(link);
                }
            });
            links = next;
            fresh.forEach(NameServerLink::start);
        });
    }

    /** Something changed that concerns all topics: the permission of the broker. */
    public void changed() {
        changed(Due.ALL);
    }

    /** A topic was created, changed or deleted. */
    public void changed(String topic) {
        changed(Due.topic(topic));
    }

    private void changed(Due what) {
        synchronized (lock) {
            due = due.and(what);
            if (!flushComes && !leaving) {
                flushComes = true;
                scheduler.schedule(settings.coalesce(), this::flush);
            }
        }
    }

    /**
     * Announces what has changed up to now without collecting more.
     *
     * @param bound after which name servers are not waited for
     * @return completes, never exceptionally, when each name server that can be told has been told
     */
    public CompletableFuture<@Nullable Void> announced(Duration bound) {
        CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
        later(() -> {
            flush();
            Scheduler.Cancellation patience = scheduler.schedule(bound, () -> result.complete(null));
            CompletableFuture<Void> unused = CompletableFuture.allOf(
                            links.values().stream().map(NameServerLink::told).toArray(CompletableFuture[]::new))
                    .thenRun(() -> {
                        patience.cancel();
                        result.complete(null);
                    });
        });
        return result;
    }

    /** How the broker stands with each name server, in the order of the list. */
    public List<NameServerStatus> status() {
        Map<String, NameServerLink> now = links;
        return now.isEmpty()
                ? sought.stream().map(NameServerStatus::unknown).toList()
                : now.values().stream().map(NameServerLink::status).toList();
    }

    /**
     * Takes leave of all name servers at once and registers with none any more. Changes from then on do nothing.
     *
     * @param bound after which a name server counts as not told
     * @return who was told; completes within the bound, never exceptionally
     */
    public CompletableFuture<Farewell> unregister(Duration bound) {
        CompletableFuture<Farewell> result = new CompletableFuture<>();
        synchronized (lock) {
            leaving = true;
        }
        later(() -> {
            Map<String, CompletableFuture<Optional<String>>> leaves = new LinkedHashMap<>();
            links.forEach(
                    (address, link) -> leaves.put(address, link.leave(bound).handle(Registrar::reasonOf)));
            CompletableFuture<Void> unused = CompletableFuture.allOf(
                            leaves.values().toArray(CompletableFuture[]::new))
                    .thenRun(() -> result.complete(farewell(leaves)));
        });
        return result;
    }

    private static Optional<String> reasonOf(@Nullable Void done, @Nullable Throwable failure) {
        return failure == null ? Optional.empty() : Optional.of(String.valueOf(failure.getMessage()));
    }

    private static Farewell farewell(Map<String, CompletableFuture<Optional<String>>> leaves) {
        List<String> told = new ArrayList<>();
        Map<String, String> untold = new TreeMap<>();
        leaves.forEach((address, leave) ->
                leave.join().ifPresentOrElse(reason -> untold.put(address, reason), () -> told.add(address)));
        return new Farewell(told, untold);
    }

    private static void remove(NameServerLink link) {
        CompletableFuture<Void> unused = link.leave(REMOVAL_BOUND).whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.info("unregistered from name server address=[{}]", link.address());
            } else {
                LOG.warn("unregistering from name server failed address=[{}]", link.address(), failure);
            }
        });
    }

    private void connectionClosed(Connection connection) {
        later(() -> links.values().forEach(link -> link.connectionClosed(connection)));
    }

    private void flush() {
        Due now;
        synchronized (lock) {
            now = due;
            due = Due.NOTHING;
            flushComes = false;
            if (leaving || now.isNothing()) {
                return;
            }
        }
        announcer.changed();
        links.values().forEach(link -> link.changed(now));
    }

    private boolean isLeaving() {
        synchronized (lock) {
            return leaving;
        }
    }

    private void later(Runnable action) {
        scheduler.schedule(Duration.ZERO, action);
    }
}
