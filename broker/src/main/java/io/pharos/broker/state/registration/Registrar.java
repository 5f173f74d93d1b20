package io.pharos.broker.state.registration;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.remoting.Connection;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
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
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the broker registered with every name server: at startup, on any change, and periodically. Name servers are
 * independent, so one that is down, hangs or rejects requests delays no other. A lost connection is reopened and
 * followed by a full registration.
 *
 * <pre>{@code
 * NameServerCalls calls = new NameServerCalls();
 * RequestTable table = calls.enterInto(RequestTable.builder()).build();
 * RemotingClient client = new RemotingClient("namesrv", config, table, List.of(calls), clock, timer);
 * Registrar registrar = new Registrar(self, settings, state, orderTopics, calls, new Registrar.Tools(client::connect, ...));
 * registrar.start(nameServers);
 * }</pre>
 *
 * <p>Thread-safe; nothing blocks. All work, including the encoding of large registrations, runs on the scheduler's
 * thread, which should be a dedicated loop that outlives the registrar. Changes are collected briefly, so that a burst
 * causes one registration. A change during a registration is sent after it, so a name server never has two in flight.
 */
final class Registrar {
    private static final Logger LOG = LoggerFactory.getLogger(Registrar.class);
    private static final Duration LOG_PERIOD = Duration.ofSeconds(10);
    private static final int LOG_LINES = 20;

    /** The timeout for unregistering from a name server that was removed from the list. */
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(3);

    private final RegistrarSettings settings;
    private final RegistrationEncoder encoder;
    private final Scheduler scheduler;
    private final LinkContext context;
    private final Object lock = new Object();

    /** Changed on the scheduler's thread; read on any. */
    private volatile Map<String, NameServerLink> links = Map.of();

    /**
     * The name servers from which a removed link still unregisters. A new link waits for that, because it would share the
     * connection that the old one closes. Owned by the scheduler's thread.
     */
    private final Set<String> removing = new HashSet<>();

    /** The DNS names of the name servers to discover. */
    private volatile List<String> dnsNames = List.of();

    /** Completes when a lookup of those names has ended and its links exist. */
    private volatile CompletableFuture<@Nullable Void> discovered = CompletableFuture.completedFuture(null);

    /** The changes that have not been passed to the links yet. */
    private PendingTopics pending = PendingTopics.NOTHING;

    private volatile RegistrationProfile profile;
    private volatile String networks = "";
    private volatile Supplier<ExtFields> fields = () -> ExtFields.EMPTY;
    private volatile ObjLongConsumer<Command> onResponse = (response, brokerId) -> {};
    private Scheduler.@Nullable Cancellation discovering;
    private boolean flushScheduled;
    private boolean unregistering;

    /**
     * Creates a registrar that does nothing yet.
     *
     * @param self the broker to register
     * @param state supplies the state to register; called on the scheduler's thread, must not block
     * @param orderTopics receives the table of ordered topics from a registration response, as {@code
     *     broker:queues;broker:queues} by topic; called on the scheduler's thread, must not block
     * @param calls the handlers of the client that opens the connections
     */
    Registrar(
            BrokerIdentity self,
            RegistrarSettings settings,
            Supplier<BrokerState> state,
            Consumer<SortedMap<String, String>> orderTopics,
            NameServerCalls calls,
            Tools tools) {
        this.settings = settings;
        this.scheduler = tools.scheduler;
        this.encoder = new RegistrationEncoder(state, tools.clock, settings.size());
        this.profile = new RegistrationProfile(self, null, settings, 0, null, response -> {});
        this.context = new LinkContext(
                () -> profile,
                () -> networks,
                () -> fields.get(),
                (response, brokerId) -> onResponse.accept(response, brokerId),
                encoder,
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
     * The dependencies of a registrar.
     *
     * @param scheduler a dedicated event loop
     * @param random adds jitter to retries
     */
    record Tools(
            NameServerConnector connector,
            NameLookup lookup,
            Clock clock,
            Scheduler scheduler,
            RandomGenerator random) {}

    /**
     * Starts to register.
     *
     * @param nameServers {@code host:port} of each; may be empty
     */
    void start(Collection<String> nameServers) {
        nameServers(nameServers);
        scheduler.every(settings.lookup(), () -> links.values().forEach(NameServerLink::lookUp));
    }

    /**
     * Starts to register as {@link #start} does, but with a name server at each address that a name has, such as the
     * pods behind a service. A later call replaces the names.
     *
     * @param names {@code host:port} of each; looked up again every {@link RegistrarSettings#lookup}
     */
    void startBehind(Collection<String> names) {
        List<String> wanted = List.copyOf(names);
        dnsNames = wanted;
        CompletableFuture<@Nullable Void> first = new CompletableFuture<>();
        discovered = first;
        NameServerDiscovery discovery = new NameServerDiscovery(wanted, context.lookup(), scheduler, found -> {
            if (wanted.equals(dnsNames)) {
                nameServers(found);
            }
            later(() -> first.complete(null));
        });
        if (wanted.isEmpty()) {
            nameServers(wanted);
            first.complete(null);
        }
        discovery.refresh();
        synchronized (lock) {
            if (discovering != null) {
                discovering.cancel();
            }
            discovering = scheduler.every(settings.lookup(), discovery::refresh);
        }
    }

    /** Sets the broker's addresses in other networks, as {@code advertisedAddresses} lists them. Call it before the start. */
    void advertise(String addresses) {
        networks = addresses;
    }

    /**
     * Sets the header fields that describe the store. Call it before the start.
     *
     * @param responses receives the response to each registration, also a refusal, with the registered broker id; must not block
     */
    void describeStore(Supplier<ExtFields> description, ObjLongConsumer<Command> responses) {
        fields = description;
        onResponse = responses;
    }

    /**
     * Registers again if the advertised address, the zone or the timing has changed.
     *
     * @param zone null for none
     * @param period between two full registrations
     * @param timeout for the response to a registration
     */
    synchronized void configure(BrokerIdentity self, @Nullable String zone, Duration period, Duration timeout) {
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
    synchronized void role(long brokerId, @Nullable String haAddress, Consumer<RegisterBroker.Answer> responses) {
        profile = new RegistrationProfile(
                profile.self(), profile.zone(), profile.settings(), brokerId, haAddress, responses);
        changed();
    }

    /** Registers in full without the pause that follows a rejection, because a new role may have removed its cause. */
    void registerNow() {
        changed();
        later(() -> {
            flush();
            links.values().forEach(NameServerLink::forgetRejections);
        });
    }

    /** Replaces the list of name servers: unregisters from the removed ones and registers with the new ones. */
    void nameServers(Collection<String> addresses) {
        Set<String> wanted = new LinkedHashSet<>(addresses);
        later(() -> {
            if (isUnregistering()) {
                return;
            }
            Map<String, NameServerLink> next = new LinkedHashMap<>();
            List<NameServerLink> fresh = new ArrayList<>();
            for (String address : wanted) {
                NameServerLink link = links.get(address);
                if (link == null) {
                    link = new NameServerLink(address, context);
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
            fresh.stream().filter(link -> !removing.contains(link.address())).forEach(NameServerLink::start);
        });
    }

    /** Reports a change that affects all topics, such as the broker's permission. */
    void changed() {
        changed(PendingTopics.ALL);
    }

    /** Reports that a topic was created, changed or deleted. */
    void changed(String topic) {
        changed(PendingTopics.topic(topic));
    }

    private void changed(PendingTopics topics) {
        synchronized (lock) {
            pending = pending.and(topics);
            if (!flushScheduled && !unregistering) {
                flushScheduled = true;
                scheduler.schedule(settings.coalesce(), this::flush);
            }
        }
    }

    /**
     * Registers the changes so far without waiting for more.
     *
     * @param timeout how long to wait for the name servers
     * @return completes, never exceptionally, when every reachable name server has the changes
     */
    CompletableFuture<@Nullable Void> announced(Duration timeout) {
        CompletableFuture<@Nullable Void> result = new CompletableFuture<>();
        later(() -> {
            flush();
            Scheduler.Cancellation deadline = scheduler.schedule(timeout, () -> result.complete(null));
            CompletableFuture<Void> unused = discovered
                    .thenCompose(found -> CompletableFuture.allOf(links.values().stream()
                            .map(NameServerLink::whenUpToDate)
                            .toArray(CompletableFuture[]::new)))
                    .thenRun(() -> {
                        deadline.cancel();
                        result.complete(null);
                    });
        });
        return result;
    }

    /** The registration status of each name server, in the order of the list. */
    List<NameServerStatus> status() {
        Map<String, NameServerLink> now = links;
        return now.isEmpty()
                ? dnsNames.stream().map(NameServerStatus::unknown).toList()
                : now.values().stream().map(NameServerLink::status).toList();
    }

    /** The usage of the fullest name server once it has all of the broker's topics. */
    RouteUsage routeUsage(int ownTopics) {
        return links.values().stream()
                .map(link -> link.usageWith(ownTopics))
                .filter(RouteUsage::isKnown)
                .min(Comparator.comparingLong(RouteUsage::free))
                .orElse(RouteUsage.UNKNOWN);
    }

    /**
     * Unregisters from all name servers in parallel and stops registering. Later changes are ignored.
     *
     * @param timeout how long to wait for a name server's confirmation
     * @return which name servers confirmed; completes within the timeout, never exceptionally
     */
    CompletableFuture<Farewell> unregister(Duration timeout) {
        CompletableFuture<Farewell> result = new CompletableFuture<>();
        synchronized (lock) {
            unregistering = true;
        }
        later(() -> {
            Map<String, CompletableFuture<Optional<String>>> outcomes = new LinkedHashMap<>();
            links.forEach((address, link) ->
                    outcomes.put(address, link.unregister(timeout).handle(Registrar::reasonOf)));
            CompletableFuture<Void> unused = CompletableFuture.allOf(
                            outcomes.values().toArray(CompletableFuture[]::new))
                    .thenRun(() -> result.complete(summarize(outcomes)));
        });
        return result;
    }

    private static Optional<String> reasonOf(@Nullable Void done, @Nullable Throwable failure) {
        return failure == null ? Optional.empty() : Optional.of(String.valueOf(failure.getMessage()));
    }

    private static Farewell summarize(Map<String, CompletableFuture<Optional<String>>> outcomes) {
        List<String> confirmed = new ArrayList<>();
        Map<String, String> failed = new TreeMap<>();
        outcomes.forEach((address, outcome) ->
                outcome.join().ifPresentOrElse(reason -> failed.put(address, reason), () -> confirmed.add(address)));
        return new Farewell(confirmed, failed);
    }

    private void remove(NameServerLink link) {
        if (!removing.add(link.address())) {
            // This link has not started.
            return;
        }
        CompletableFuture<Void> unused = link.unregister(REMOVAL_TIMEOUT).whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.info("unregistered from name server address=[{}]", link.address());
            } else {
                LOG.warn("unregistering from name server failed address=[{}]", link.address(), failure);
            }
            later(() -> removed(link.address()));
        });
    }

    private void removed(String address) {
        removing.remove(address);
        NameServerLink next = links.get(address);
        if (next != null && !isUnregistering()) {
            next.start();
        }
    }

    private void connectionClosed(Connection connection) {
        later(() -> links.values().forEach(link -> link.connectionClosed(connection)));
    }

    private void flush() {
        PendingTopics now;
        synchronized (lock) {
            now = pending;
            pending = PendingTopics.NOTHING;
            flushScheduled = false;
            if (unregistering || now.isNothing()) {
                return;
            }
        }
        encoder.changed();
        links.values().forEach(link -> link.changed(now));
    }

    private boolean isUnregistering() {
        synchronized (lock) {
            return unregistering;
        }
    }

    private void later(Runnable action) {
        scheduler.schedule(Duration.ZERO, action);
    }
}
