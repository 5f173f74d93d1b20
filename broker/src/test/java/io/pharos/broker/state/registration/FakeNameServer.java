package io.pharos.broker.state.registration;

import io.pharos.base.Scheduler;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.namesrv.QueryDataVersion;
import io.pharos.protocol.namesrv.RegisterBroker;
import io.pharos.protocol.namesrv.UnregisterBroker;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import io.pharos.protocol.route.Registration;
import io.pharos.protocol.route.RegistrationCodec;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.CloseCause;
import io.pharos.remoting.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A name server without a socket. Like Apache RocketMQ's, it updates a topic only if the data version is new or it
 * lacks the topic. Not thread-safe.
 */
final class FakeNameServer {
    /** How it responds. */
    enum Mode {
        HEALTHY,
        DOWN,
        UNRESPONSIVE,
        REFUSING
    }

    final String address;
    Mode mode = Mode.HEALTHY;
    String refusal = "not you";
    byte[] orderTopics = {};

    /** The received requests in order: {@code 103 topics}, {@code 322}, {@code 104}, {@code connect}. */
    final List<String> requests = new ArrayList<>();

    final Map<String, TopicConfig> topics = new TreeMap<>();

    @Nullable
    DataVersion version;

    @Nullable
    RegisterBroker header;

    boolean signed;
    int inFlight;
    int maxInFlight;
    String host = "10.0.0.1";

    /** Responses and connections that wait until a test releases them; null to complete them at once. */
    @Nullable
    List<Runnable> waiting;

    private final Scheduler scheduler;
    private final NameServerCalls calls;
    private final List<FakeConnection> connections = new ArrayList<>();

    FakeNameServer(String address, Scheduler scheduler, NameServerCalls calls) {
        this.address = address;
        this.scheduler = scheduler;
        this.calls = calls;
    }

    List<String> takeRequests() {
        List<String> received = List.copyOf(requests);
        requests.clear();
        return received;
    }

    TopicConfig topic(String name) {
        return Objects.requireNonNull(topics.get(name), name);
    }

    int connections() {
        return connections.size();
    }

    /** Closes all connections and forgets everything, as a restart does. */
    void restart() {
        forget();
        List.copyOf(connections).forEach(Connection::close);
    }

    void forget() {
        topics.clear();
        version = null;
    }

    /** Releases the waiting responses. */
    void respondToAll() {
        List<Runnable> due = waiting == null ? List.of() : List.copyOf(waiting);
        if (waiting != null) {
            waiting.clear();
        }
        due.forEach(Runnable::run);
    }

    CompletableFuture<Connection> connect() {
        if (mode == Mode.DOWN) {
            requests.add("connect");
            return CompletableFuture.failedFuture(new IOException("refused"));
        }
        CompletableFuture<Connection> made = new CompletableFuture<>();
        completeOrWait(() -> {
            FakeConnection connection = new FakeConnection();
            connections.add(connection);
            made.complete(connection);
        });
        return made;
    }

    private void completeOrWait(Runnable completion) {
        if (waiting != null) {
            waiting.add(completion);
        } else {
            completion.run();
        }
    }

    private Reply handle(Request signedOrNot) {
        Request request = signedOrNot;
        if (request instanceof SignedRequest outer) {
            signed = outer.toExt().get("Signature") != null;
            request = outer.request();
        }
        request = request.spec().decode(Command.request(request.spec().code(), 0, request.toExt(), request.body()));
        if (request instanceof RegisterBroker registration) {
            return register(registration);
        }
        if (request instanceof QueryDataVersion query) {
            requests.add("322");
            DataVersion received = DataVersionCodec.decode(query.body());
            return Reply.ok(new QueryDataVersion.Answer(!received.equals(version)).toExt());
        }
        if (request instanceof UnregisterBroker) {
            requests.add("104");
            forget();
            return Reply.OK;
        }
        throw new AssertionError("unexpected " + request);
    }

    private Reply register(RegisterBroker request) {
        Registration registration = RegistrationCodec.decode(
                Command.VERSION, request.compressed(), request.body().duplicate());
        if (request.bodyCrc32() != BodyCrc.of(request.body())) {
            throw new AssertionError("crc");
        }
        requests.add("103 " + registration.topics().size() + (request.compressed() ? " deflated" : ""));
        if (mode == Mode.REFUSING) {
            return Reply.failed(1, refusal);
        }
        boolean differs = !registration.dataVersion().equals(version);
        registration.topics().forEach((name, topic) -> {
            if (differs || !topics.containsKey(name)) {
                topics.put(name, topic);
            }
        });
        version = registration.dataVersion();
        header = request;
        return Reply.ok(orderTopics);
    }

    private final class FakeConnection implements Connection {
        private final String peer = host + ":9876";
        private boolean open = true;
        private final List<CompletableFuture<Command>> pending = new ArrayList<>();

        @Override
        public long id() {
            return System.identityHashCode(this);
        }

        @Override
        public String peer() {
            return peer;
        }

        @Override
        public long heardNanos() {
            return 0;
        }

        @Override
        public void noticeLossWithin(Duration within) {
            requests.add("connected");
        }

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public CompletableFuture<Command> call(Request request, Duration timeout) {
            if (!open) {
                return CompletableFuture.failedFuture(new IOException("closed"));
            }
            CompletableFuture<Command> response = new CompletableFuture<>();
            pending.add(response);
            scheduler.schedule(timeout, () -> response.completeExceptionally(new TimeoutException("no answer")));
            boolean registers = request.spec().code() == 103;
            inFlight += registers ? 1 : 0;
            maxInFlight = Math.max(maxInFlight, inFlight);
            Runnable completion = () -> {
                inFlight -= registers ? 1 : 0;
                if (open) {
                    response.complete(Command.response(1, handle(request)));
                }
            };
            if (mode == Mode.UNRESPONSIVE) {
                requests.add("unanswered " + request.spec().code());
            } else {
                completeOrWait(completion);
            }
            return response;
        }

        @Override
        public CompletableFuture<Void> notify(Request request) {
            throw new AssertionError("notified of " + request);
        }

        @Override
        public void close() {
            if (open) {
                open = false;
                connections.remove(this);
                pending.forEach(call -> call.completeExceptionally(new IOException("connection closed")));
                calls.closed(this, CloseCause.LOCAL);
            }
        }
    }
}
