package io.pharos.broker.registration;

import io.pharos.base.Scheduler;
import io.pharos.broker.config.BrokerIdentity;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.QueryDataVersion;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.Connection;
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
 * One name server: the connection to it, and what it has been told. Everything but {@link #status} happens on the
 * registrar's thread; nothing blocks, so that one name server never waits for another.
 *
 * <p>Between registrations the heartbeat is QUERY_DATA_VERSION (322), asked as a question. To both kinds of name server it
 * costs no more than BROKER_HEARTBEAT (904): each touches a timestamp and compares three numbers. But only its answer
 * tells that the name server has forgotten the broker or holds another version; 904 is answered 0 even for a broker that
 * is not known. An unchanged registration would tell as little, and the original decodes it whole each time.
 */
final class NameServerLink {
    private static final Logger LOG = LoggerFactory.getLogger(NameServerLink.class);

    private final String address;
    private final LinkSurroundings around;
    private final Backoff reconnect;
    private final Backoff refused;
    private final NameServerCopy copy = new NameServerCopy();
    private volatile NameServerStatus status;

    private @Nullable Connection connection;
    private Scheduler.@Nullable Cancellation timer;
    private boolean connecting;
    private boolean registering;
    private boolean asking;
    private boolean held;

    private long lastWholeNanos;
    private int movedSeen;
    private @Nullable CompletableFuture<Void> leaving;
    private boolean leaveSent;

    /** Wait until nothing is due; completed as well when that cannot be had soon. */
    private List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();

    NameServerLink(String address, LinkSurroundings around) {
        this.address = address;
        this.around = around;
        this.reconnect = new Backoff(around.settings().reconnect(), around.random());
        this.refused = new Backoff(around.settings().refused(), around.random());
        this.status = NameServerStatus.unknown(address);
    }

    String address() {
        return address;
    }

    /** Any thread. */
    NameServerStatus status() {
        return status;
    }

    void start() {
        connect();
    }

    /** Something is to be announced. */
    void changed(Due what) {
        copy.lacks(what);
        announce();
    }

    /**
     * Completes when the name server has been told of all changes up to now, or cannot be told soon: when there is no
     * connection, or it refuses.
     */
    CompletableFuture<@Nullable Void> told() {
        CompletableFuture<@Nullable Void> told = new CompletableFuture<>();
        waiting.add(told);
        if (connection == null || held || leaving != null || (!registering && copy.isComplete())) {
            endWaiting();
        }
        return told;
    }

    private void endWaiting() {
        List<CompletableFuture<@Nullable Void>> ended = waiting;
        waiting = new ArrayList<>();
        ended.forEach(told -> told.complete(null));
    }

    /** A connection has ended, perhaps this link's. */
    void connectionClosed(Connection ended) {
        if (ended.equals(connection)) {
            lost("the connection was closed");
        }
    }

    /** Asks whether the name in the address still means the host that is connected. */
    void lookUp() {
        Connection over = connection;
        String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
        if (over == null || isLiteral(host)) {
            return;
        }
        var unused = around.lookup()
                .addressesOf(host)
                .whenComplete((addresses, failure) -> later(() -> {
                    if (addresses != null && over.equals(connection)) {
                        lookedUp(addresses);
                    }
                }));
    }

    /**
     * Takes leave, after what is under way.
     *
     * @return completes when the name server has confirmed it, else fails with the reason, within the bound
     */
    CompletableFuture<Void> leave(Duration bound) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (leaving != null) {
            return leaving;
        }
        leaving = done;
        endWaiting();
        cancelTimer();
        timer = around.scheduler()
                .schedule(
                        bound,
                        () -> left(new TimeoutException(
                                "no response to the unregistration within " + bound.toMillis() + " ms")));
        if (connection == null) {
            if (!connecting) {
                connect();
            }
        } else if (!registering) {
            sendLeave();
        }
        return done;
    }

    private void lookedUp(Set<String> addresses) {
        Connection over = Objects.requireNonNull(connection, "connection");
        if (addresses.isEmpty() || addresses.contains(over.host())) {
            movedSeen = 0;
            return;
        }
        // A name server of names may give another part of a long list each time.
        movedSeen++;
        if (movedSeen > 1) {
            drop("its name no longer resolves to " + over.host());
        }
    }

    private void connect() {
        connecting = true;
        CompletableFuture<Connection> unused = around.connector()
                .connect(address)
                .whenComplete((made, failure) -> later(() -> {
                    connecting = false;
                    connected(made, failure);
                }));
    }

    private void connected(@Nullable Connection made, @Nullable Throwable failure) {
        if (leaving != null && leaving.isDone()) {
            // Too late for a farewell as well: the broker may be registered there again by another link.
            if (made != null) {
                made.close();
            }
            return;
        }
        if (made == null || !made.isOpen()) {
            lost(failure == null ? "the connection was closed" : reasonOf(failure));
            return;
        }
        connection = made;
        made.noticeLossWithin(around.settings().lossWithin());
        if (leaving != null) {
            sendLeave();
        } else {
            announce();
        }
    }

    /** Sends what is due, unless something is under way or a refused registration is waited for. */
    private void announce() {
        if (connection == null || registering || held || leaving != null) {
            return;
        }
        if (copy.isComplete()) {
            endWaiting();
            rest();
            return;
        }
        Announcement next;
        try {
            next = around.announcer().of(copy.takeDue());
        } catch (RuntimeException failure) {
            if (around.noise().allows()) {
                LOG.error("building the registration failed address=[{}]", address, failure);
            }
            hold("it could not be built: " + reasonOf(failure));
            return;
        }
        registering = true;
        cancelTimer();
        send(next, 0);
    }

    private void send(Announcement what, int piece) {
        Announcement.Body body = what.bodies().get(piece);
        call(request(body), around.settings().registrationTimeout(), answer -> {
            if (answer.code() != ResponseCode.SUCCESS) {
                registering = false;
                hold("the registration was refused with code " + answer.code() + ": " + answer.remark());
            } else if (leaving != null) {
                registering = false;
                sendLeave();
            } else if (piece + 1 < what.bodies().size()) {
                send(what, piece + 1);
            } else {
                registering = false;
                took(what, answer);
            }
        });
    }

    private RegisterBroker request(Announcement.Body body) {
        BrokerIdentity self = around.self();
        return new RegisterBroker(
                self.name(),
                self.address(),
                self.cluster(),
                around.profile().get().haAddress(),
                around.profile().get().brokerId(),
                null,
                false,
                body.compressed(),
                body.crc32(),
                around.profile().get().zone(),
                body.bytes().duplicate());
    }

    private void took(Announcement what, Command answer) {
        if (!status.registered()) {
            LOG.info(
                    "registered with name server address=[{}] topics=[{}] bytes=[{}]",
                    address,
                    what.names().size(),
                    what.bytes());
        }
        reconnect.reset();
        refused.reset();
        copy.took(what);
        status = status.took(around.clock().wallMillis(), what.whole() ? what.bytes() : -1);
        if (what.whole()) {
            lastWholeNanos = around.clock().monotonicNanos();
        }
        hear(answer);
        announce();
    }

    private void hear(Command answer) {
        try {
            around.profile().get().responses().accept(RegisterBroker.Answer.from(answer.ext()));
            if (answer.body().hasRemaining()) {
                around.orderTopics().accept(KvTable.decode(answer.body()).table());
            }
        } catch (RequestFailed unreadable) {
            // The registration counts all the same: what cannot be read is a table beside it.
            failed("the table of ordered topics cannot be read: " + unreadable.remark(), true);
        }
    }

    /** Waits for the next registration or heartbeat. */
    private void rest() {
        if (registering || asking || connection == null) {
            return;
        }
        cancelTimer();
        Duration toWhole = around.settings().period().minusNanos(around.clock().monotonicNanos() - lastWholeNanos);
        Duration heartbeat = around.settings().heartbeat();
        timer = around.scheduler().schedule(toWhole.compareTo(heartbeat) < 0 ? toWhole : heartbeat, this::due);
    }

    private void due() {
        long sinceWhole = around.clock().monotonicNanos() - lastWholeNanos;
        if (sinceWhole >= around.settings().period().toNanos()) {
            copy.lacks(Due.ALL);
            announce();
        } else {
            ask();
        }
    }

    private void ask() {
        asking = true;
        BrokerIdentity self = around.self();
        DataVersion version = Objects.requireNonNull(copy.version(), "version");
        QueryDataVersion question = new QueryDataVersion(
                self.name(),
                self.address(),
                self.cluster(),
                around.profile().get().brokerId(),
                ByteBuffer.wrap(DataVersionCodec.encode(version)));
        call(question, around.settings().heartbeatTimeout(), answer -> {
            asking = false;
            answered(version, answer);
        });
    }

    private void answered(DataVersion asked, Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            failed("the heartbeat was refused with code " + answer.code() + ": " + answer.remark(), true);
        } else if (!QueryDataVersion.Answer.from(answer.ext()).changed()) {
            copy.confirmed();
            status = status.alive(around.clock().wallMillis());
        } else if (asked.equals(copy.version()) && !registering) {
            failed(
                    "it holds another version than was registered, or none; if it stays so, another broker has this one's"
                            + " brokerName",
                    !copy.denied());
        }
        announce();
    }

    /** Calls over the connection; without an answer the connection is given up. */
    private void call(Request request, Duration timeout, Consumer<Command> then) {
        Connection over = Objects.requireNonNull(connection, "connection");
        CompletableFuture<Command> unused = over.call(around.settings().outgoing(request), timeout)
                .whenComplete((answer, failure) -> later(() -> {
                    if (!over.equals(connection)) {
                        return;
                    }
                    if (answer == null) {
                        drop(failure == null ? "no answer" : reasonOf(failure));
                        return;
                    }
                    try {
                        then.accept(answer);
                    } catch (RequestFailed unreadable) {
                        drop("its response cannot be read: " + unreadable.remark());
                    }
                }));
    }

    private void drop(String reason) {
        Connection over = Objects.requireNonNull(connection, "connection");
        // Forgotten first: its end is no news any more.
        connection = null;
        over.close();
        lost(reason);
    }

    private void lost(String reason) {
        connection = null;
        registering = false;
        asking = false;
        held = false;
        copy.lost();
        movedSeen = 0;
        failed(reason, false);
        if (leaving != null) {
            left(new IOException(reason));
            return;
        }
        cancelTimer();
        timer = around.scheduler().schedule(reconnect.next(), this::connect);
    }

    /** Keeps the connection and tries again later; a change meanwhile does not hurry it. */
    private void hold(String reason) {
        failed(reason, copy.version() != null);
        if (leaving != null) {
            sendLeave();
            return;
        }
        copy.lacks(Due.ALL);
        held = true;
        cancelTimer();
        timer = around.scheduler().schedule(refused.next(), () -> {
            held = false;
            announce();
        });
    }

    private void failed(String reason, boolean stillRegistered) {
        endWaiting();
        String shown = Quoted.bounded(reason);
        boolean news = (status.registered() && !stillRegistered) || !shown.equals(status.failure());
        status = status.failed(around.clock().wallMillis(), shown, stillRegistered && status.registered());
        if (news && around.noise().allows()) {
            LOG.warn(
                    "name server trouble address=[{}] registered=[{}] reason=[{}]",
                    address,
                    status.registered(),
                    shown);
        }
    }

    private void sendLeave() {
        if (leaveSent) {
            return;
        }
        leaveSent = true;
        BrokerIdentity self = around.self();
        UnregisterBroker farewell = new UnregisterBroker(
                self.name(),
                self.address(),
                self.cluster(),
                around.profile().get().brokerId());
        call(farewell, around.settings().registrationTimeout(), answer -> {
            boolean taken = answer.code() == ResponseCode.SUCCESS;
            left(taken ? null : new IOException("code " + answer.code() + " " + answer.remark()));
        });
    }

    private void left(@Nullable Exception failure) {
        CompletableFuture<Void> done = Objects.requireNonNull(leaving, "leaving");
        cancelTimer();
        Connection over = connection;
        connection = null;
        status = new NameServerStatus(
                address,
                0,
                status.lastSuccess(),
                status.lastFailure(),
                status.failure(),
                status.lastBytes(),
                status.registrations());
        if (over != null) {
            over.close();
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
        around.scheduler().schedule(Duration.ZERO, action);
    }

    /** Whether a host is an address already: letters make a name, but for those of a colon-separated address. */
    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || Character.digit(c, 10) >= 0);
    }

    private static String reasonOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }
}
