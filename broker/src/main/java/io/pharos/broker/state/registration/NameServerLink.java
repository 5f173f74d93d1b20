package io.pharos.broker.state.registration;

import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.registration.RouteUsage;
import io.pharos.protocol.namesrv.QueryDataVersion;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.Connection;
import io.pharos.server.peer.BuildCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one name server and the state of the registration there. Everything except {@link #status} runs on
 * the registrar's thread. Nothing blocks, so one name server never delays another.
 *
 * <p>Between registrations, the heartbeat is QUERY_DATA_VERSION (322), sent as a two-way request. On both Apache
 * RocketMQ and Pharos name servers it costs no more than BROKER_HEARTBEAT (904): each updates a timestamp and compares
 * three numbers. But only its response shows that the name server has forgotten the broker or holds another version;
 * 904 returns code 0 even for an unknown broker. An unchanged registration would show no more, and Apache RocketMQ
 * decodes it in full each time.
 */
final class NameServerLink {
    private static final Logger LOG = LoggerFactory.getLogger(NameServerLink.class);

    private final String address;
    private final LinkContext context;
    private final Backoff reconnect;
    private final Backoff rejectionBackoff;
    private final NameServerView view = new NameServerView();
    private volatile NameServerStatus status;
    private volatile Reported reported = Reported.NOTHING;

    private @Nullable Connection connection;
    private Scheduler.@Nullable Cancellation timer;
    private boolean connecting;
    private boolean registering;
    private boolean heartbeatInFlight;
    private boolean isBackingOff;

    /** Whether the registration in flight may be that of an earlier role. */
    private boolean superseded;

    private long lastFullNanos;
    private int lookupMisses;
    private @Nullable CompletableFuture<Void> unregistration;
    private boolean unregisterSent;

    /** Completed when nothing is pending, or when that cannot be reached soon. */
    private List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();

    /** The name server's usage while it had {@code ownTopics} topics of this broker. */
    private record Reported(RouteUsage usage, int ownTopics) {
        static final Reported NOTHING = new Reported(RouteUsage.UNKNOWN, 0);
    }

    NameServerLink(String address, LinkContext context) {
        this.address = address;
        this.context = context;
        this.reconnect = new Backoff(context.settings().reconnect(), context.random());
        this.rejectionBackoff = new Backoff(context.settings().refused(), context.random());
        this.status = NameServerStatus.unknown(address);
    }

    String address() {
        return address;
    }

    /** May be called on any thread. */
    NameServerStatus status() {
        return status;
    }

    /** Includes those of the broker's topics that are not registered yet. May be called on any thread. */
    RouteUsage usageWith(int ownTopics) {
        Reported last = reported;
        return last.usage.plus(Math.max(0, ownTopics - last.ownTopics));
    }

    void start() {
        connect();
    }

    /** Ends the pause after a rejection, and skips the one that the registration in flight may cause. */
    void forgetRejections() {
        rejectionBackoff.reset();
        superseded = registering;
        if (isBackingOff && unregistration == null) {
            cancelTimer();
            isBackingOff = false;
            register();
        }
    }

    /** Registers changed topics. */
    void changed(PendingTopics topics) {
        view.markPending(topics);
        register();
    }

    /**
     * Completes when the name server has all changes so far, or cannot get them soon because there is no connection or
     * it rejects the registration. The first attempt to connect is waited for.
     */
    CompletableFuture<@Nullable Void> whenUpToDate() {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        waiting.add(done);
        boolean isUnreachable = connection == null && !(connecting && status.failure() == null);
        if (isUnreachable || isBackingOff || unregistration != null || (!registering && view.isComplete())) {
            endWaiting();
        }
        return done;
    }

    private void endWaiting() {
        List<CompletableFuture<@Nullable Void>> ended = waiting;
        waiting = new ArrayList<>();
        ended.forEach(done -> done.complete(null));
    }

    /** Called when any name server connection has closed, which may be this link's. */
    void connectionClosed(Connection ended) {
        if (ended.equals(connection)) {
            lost("the connection was closed");
        }
    }

    /** Checks whether the name in the address still resolves to the connected host. */
    void lookUp() {
        Connection current = connection;
        String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
        if (current == null || isLiteral(host)) {
            return;
        }
        var unused = context.lookup()
                .addressesOf(host)
                .whenComplete((addresses, failure) -> later(() -> {
                    if (addresses != null && current.equals(connection)) {
                        lookedUp(addresses);
                    }
                }));
    }

    /**
     * Unregisters, after any registration in flight.
     *
     * @return completes when the name server has confirmed it, or fails with the reason, within the timeout
     */
    CompletableFuture<Void> unregister(Duration timeout) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (unregistration != null) {
            return unregistration;
        }
        unregistration = done;
        endWaiting();
        cancelTimer();
        timer = context.scheduler()
                .schedule(
                        timeout,
                        () -> unregistered(new TimeoutException(
                                "no response to the unregistration within " + timeout.toMillis() + " ms")));
        if (connection == null) {
            if (!connecting) {
                connect();
            }
        } else if (!registering) {
            sendUnregister();
        }
        return done;
    }

    private void lookedUp(Set<String> addresses) {
        Connection current = Objects.requireNonNull(connection, "connection");
        if (addresses.isEmpty() || addresses.contains(current.host())) {
            lookupMisses = 0;
            return;
        }
        // A DNS server may return a different part of a long list each time.
        lookupMisses++;
        if (lookupMisses > 1) {
            drop("its name no longer resolves to " + current.host());
        }
    }

    private void connect() {
        connecting = true;
        CompletableFuture<Connection> unused = context.connector()
                .connect(address)
                .whenComplete((opened, failure) -> later(() -> {
                    connecting = false;
                    connected(opened, failure);
                }));
    }

    private void connected(@Nullable Connection opened, @Nullable Throwable failure) {
        if (unregistration != null && unregistration.isDone()) {
            // It is also too late to unregister, because another link may have registered the broker there again.
            if (opened != null) {
                opened.close();
            }
            return;
        }
        if (opened == null || !opened.isOpen()) {
            Throwable cause =
                    failure != null && failure.getCause() instanceof BuildCheck.TooOld refusal ? refusal : failure;
            lost(cause == null ? "the connection was closed" : reasonOf(cause));
            return;
        }
        connection = opened;
        opened.noticeLossWithin(context.settings().lossWithin());
        if (unregistration != null) {
            sendUnregister();
        } else {
            register();
        }
    }

    /**
     * Registers the pending topics, unless a registration is in flight or the link is backing off after a rejection.
     */
    private void register() {
        if (connection == null || registering || isBackingOff || unregistration != null) {
            return;
        }
        if (view.isComplete()) {
            endWaiting();
            scheduleNext();
            return;
        }
        superseded = false;
        EncodedRegistration next;
        try {
            next = context.encoder().of(view.takePending());
        } catch (RuntimeException failure) {
            if (context.logLimiter().allows()) {
                LOG.error("building the registration failed address=[{}]", address, failure);
            }
            backOff("it could not be built: " + reasonOf(failure));
            return;
        }
        registering = true;
        cancelTimer();
        send(next, 0);
    }

    private void send(EncodedRegistration registration, int piece) {
        EncodedRegistration.Body body = registration.bodies().get(piece);
        long brokerId = context.profile().get().brokerId();
        call(request(body, brokerId), context.settings().registrationTimeout(), response -> {
            context.responses().accept(response, brokerId);
            if (response.code() != ResponseCode.SUCCESS) {
                registering = false;
                backOff("the registration was refused with code " + response.code() + ": " + response.remark());
                return;
            }
            if (unregistration != null) {
                registering = false;
                sendUnregister();
            } else if (piece + 1 < registration.bodies().size()) {
                send(registration, piece + 1);
            } else {
                registering = false;
                accepted(registration, response);
            }
        });
    }

    private Request request(EncodedRegistration.Body body, long brokerId) {
        BrokerIdentity self = context.self();
        Request request = new RegisterBroker(
                self.name(),
                self.address(),
                self.cluster(),
                context.profile().get().haAddress(),
                brokerId,
                null,
                false,
                body.compressed(),
                body.crc32(),
                context.profile().get().zone(),
                body.bytes().duplicate());
        request = Networks.withFields(request, Networks.plus(context.fields().get(), RouteUsage.FIELD, "true"));
        String networks = context.networks().get();
        return networks.isBlank() ? request : Networks.withField(request, Networks.ADDRESSES, networks);
    }

    private void accepted(EncodedRegistration registration, Command response) {
        if (!status.registered()) {
            LOG.info(
                    "registered with name server address=[{}] topics=[{}] bytes=[{}]",
                    address,
                    registration.names().size(),
                    registration.bytes());
        }
        reconnect.reset();
        rejectionBackoff.reset();
        view.accepted(registration);
        reported = new Reported(RouteUsage.from(response.ext()), registration.tableSize());
        status = status.accepted(context.clock().wallMillis(), registration.full() ? registration.bytes() : -1);
        if (registration.full()) {
            lastFullNanos = context.clock().monotonicNanos();
        }
        readResponse(response);
        register();
    }

    private void readResponse(Command response) {
        try {
            context.profile().get().responses().accept(RegisterBroker.Answer.from(response.ext()));
            if (response.body().hasRemaining()) {
                context.orderTopics().accept(KvTable.decode(response.body()).table());
            }
        } catch (RequestFailed unreadable) {
            // The registration still counts, because only the attached table is unreadable.
            failed("the table of ordered topics cannot be read: " + unreadable.remark(), true);
        }
    }

    /** Waits for the next registration or heartbeat. */
    private void scheduleNext() {
        if (registering || heartbeatInFlight || connection == null) {
            return;
        }
        cancelTimer();
        Duration untilFull =
                context.settings().period().minusNanos(context.clock().monotonicNanos() - lastFullNanos);
        Duration heartbeat = context.settings().heartbeat();
        timer = context.scheduler().schedule(untilFull.compareTo(heartbeat) < 0 ? untilFull : heartbeat, this::onTimer);
    }

    private void onTimer() {
        long sinceFull = context.clock().monotonicNanos() - lastFullNanos;
        if (sinceFull >= context.settings().period().toNanos()) {
            view.markPending(PendingTopics.ALL);
            register();
        } else {
            sendHeartbeat();
        }
    }

    private void sendHeartbeat() {
        heartbeatInFlight = true;
        BrokerIdentity self = context.self();
        DataVersion version = Objects.requireNonNull(view.version(), "version");
        QueryDataVersion query = new QueryDataVersion(
                self.name(),
                self.address(),
                self.cluster(),
                context.profile().get().brokerId(),
                ByteBuffer.wrap(DataVersionCodec.encode(version)));
        call(
                Networks.withField(query, RouteUsage.FIELD, "true"),
                context.settings().heartbeatTimeout(),
                response -> {
                    heartbeatInFlight = false;
                    onHeartbeatResponse(version, response);
                });
    }

    private void onHeartbeatResponse(DataVersion sentVersion, Command response) {
        if (response.code() != ResponseCode.SUCCESS) {
            failed("the heartbeat was refused with code " + response.code() + ": " + response.remark(), true);
        } else if (!QueryDataVersion.Answer.from(response.ext()).changed()) {
            view.confirmed();
            reported = new Reported(RouteUsage.from(response.ext()), reported.ownTopics);
            status = status.alive(context.clock().wallMillis());
        } else if (sentVersion.equals(view.version()) && !registering) {
            failed(
                    "it holds another version than was registered, or none; if it stays so, another broker has this one's"
                            + " brokerName",
                    !view.denied());
        }
        register();
    }

    /** Sends a request. The connection is dropped if no response arrives. */
    private void call(Request request, Duration timeout, Consumer<Command> then) {
        Connection current = Objects.requireNonNull(connection, "connection");
        CompletableFuture<Command> unused = current.call(context.settings().outgoing(request), timeout)
                .whenComplete((response, failure) -> later(() -> {
                    if (!current.equals(connection)) {
                        return;
                    }
                    if (response == null) {
                        drop(failure == null ? "no answer" : reasonOf(failure));
                        return;
                    }
                    try {
                        then.accept(response);
                    } catch (RequestFailed unreadable) {
                        drop("its response cannot be read: " + unreadable.remark());
                    }
                }));
    }

    private void drop(String reason) {
        Connection current = Objects.requireNonNull(connection, "connection");
        // Cleared first, so that the close event is ignored.
        connection = null;
        current.close();
        lost(reason);
    }

    private void lost(String reason) {
        connection = null;
        registering = false;
        heartbeatInFlight = false;
        isBackingOff = false;
        view.lost();
        reported = Reported.NOTHING;
        lookupMisses = 0;
        failed(reason, false);
        if (unregistration != null) {
            unregistered(new IOException(reason));
            return;
        }
        cancelTimer();
        timer = context.scheduler().schedule(reconnect.next(), this::connect);
    }

    /** Keeps the connection and retries later. A change in the meantime does not shorten the pause. */
    private void backOff(String reason) {
        failed(reason, view.version() != null);
        if (unregistration != null) {
            sendUnregister();
            return;
        }
        view.markPending(PendingTopics.ALL);
        isBackingOff = true;
        cancelTimer();
        timer = context.scheduler().schedule(superseded ? Duration.ZERO : rejectionBackoff.next(), () -> {
            isBackingOff = false;
            register();
        });
    }

    private void failed(String reason, boolean stillRegistered) {
        endWaiting();
        String bounded = Quoted.boundedReason(reason);
        boolean isNew = (status.registered() && !stillRegistered) || !bounded.equals(status.failure());
        status = status.failed(context.clock().wallMillis(), bounded, stillRegistered && status.registered());
        if (isNew && context.logLimiter().allows()) {
            LOG.warn(
                    "name server registration or heartbeat failed address=[{}] registered=[{}] reason=[{}]",
                    address,
                    status.registered(),
                    bounded);
        }
    }

    private void sendUnregister() {
        if (unregisterSent) {
            return;
        }
        unregisterSent = true;
        BrokerIdentity self = context.self();
        UnregisterBroker unregister = new UnregisterBroker(
                self.name(),
                self.address(),
                self.cluster(),
                context.profile().get().brokerId());
        call(unregister, context.settings().registrationTimeout(), response -> {
            boolean succeeded = response.code() == ResponseCode.SUCCESS;
            unregistered(succeeded ? null : new IOException("code " + response.code() + " " + response.remark()));
        });
    }

    private void unregistered(@Nullable Exception failure) {
        CompletableFuture<Void> done = Objects.requireNonNull(unregistration, "leaving");
        cancelTimer();
        Connection current = connection;
        connection = null;
        status = new NameServerStatus(
                address,
                0,
                status.lastSuccess(),
                status.lastFailure(),
                status.failure(),
                status.lastBytes(),
                status.registrations());
        if (current != null) {
            current.close();
        }
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void later(Runnable action) {
        context.scheduler().schedule(Duration.ZERO, action);
    }

    /** Whether a host is an IP address. Letters indicate a name, except in an IPv6 address. */
    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || Character.digit(c, 10) >= 0);
    }

    private static String reasonOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }
}
