package io.pharos.broker.replication.failover;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.core.request.RelayedConnection;
import io.pharos.broker.replication.stream.SlaveProofs;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.internal.replication.ReplicaProof;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.RequestTable;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.server.peer.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Stands before the requests that only a master can serve. Apache RocketMQ's clients keep a route for 30 s, so a replica
 * that is not the master relays them, and holds them while the master changes. Thread-safe.
 */
public final class MasterGate implements Interceptor {
    /** Below a producer's timeout of 3 s, so that it learns the reason. */
    private static final long HOLD_NANOS = Duration.ofMillis(2_500).toNanos();

    private static final Duration CHECK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofMillis(10);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(65);
    private static final int MAX_HELD = 20_000;

    private final EventLoop thread;
    private final Peers peers;
    private final Clock clock;
    private final LongSupplier ownId;
    private final AtomicInteger waiting = new AtomicInteger();
    private final LongAdder relayed = new LongAdder();

    /** The codes of the requests that it stands before. Only these may be relayed. */
    private final Set<Integer> guarded = ConcurrentHashMap.newKeySet();

    // Owned by the thread.
    private final List<Held> held = new ArrayList<>();
    private boolean checkScheduled;

    private volatile MasterRouting route =
            new MasterRouting(MasterRouting.Kind.HOLD, "the broker has no role yet; is the controller running?");
    private volatile long lastRequestNanos;
    private volatile boolean used;

    private record Held(
            Request request,
            Exchange exchange,
            Supplier<CompletionStage<Reply>> handler,
            CompletableFuture<Reply> reply,
            long sinceNanos) {}

    public MasterGate(EventLoop thread, Peers peers, Clock clock, LongSupplier ownId) {
        this.thread = thread;
        this.peers = peers;
        this.clock = clock;
        this.ownId = ownId;
    }

    /** Returns this gate as the role stage of a request. */
    public Interceptor guard(RequestSpec<?> request) {
        guarded.add(request.code());
        return this;
    }

    /**
     * Enters the handler of the requests that other replicas relay.
     *
     * @param admit throws unless the sender is the replica with an id; may block
     * @param dispatcher of the finished table
     */
    public void enter(
            RequestTable.Builder table, ObjLongConsumer<Exchange> admit, Supplier<RequestDispatcher> dispatcher) {

        table.intercept(ReplicaProof.SPEC.code(), this::proveRelayConnection);
        table.on(thread, RelayRequest.SPEC, (request, exchange) -> {
            admit.accept(exchange, request.replica());
            if (!guarded.contains(request.command().code()) || !AddressList.isPeer(request.peer())) {
                throw new RequestFailed(ResponseCode.NO_PERMISSION, "this request cannot be relayed");
            }
            Connection client = new RelayedConnection(
                    exchange.connection(), request.peer(), Set.copyOf(request.certificateNames()), true);
            return dispatcher.get().dispatch(client, request.command());
        });
    }

    /** Relayed requests have a connection of their own, which the master must recognize too. */
    private CompletionStage<Reply> proveRelayConnection(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        MasterRouting now = route;
        CompletionStage<Reply> reply = handler.get();
        return request instanceof ReplicaProof proof && proof.challenge() && now.kind() == MasterRouting.Kind.RELAY
                ? reply.thenCombine(SlaveProofs.respond(proof, peers, now.detail()), (own, relay) -> own)
                : reply;
    }

    public void route(MasterRouting next) {
        route = next;
        thread.execute(this::release);
    }

    public long relayed() {
        return relayed.sum();
    }

    /** Whether a client has sent a request for the master within a period. */
    public boolean wasUsedWithin(Duration period) {
        return used && clock.monotonicNanos() - lastRequestNanos < period.toNanos();
    }

    @Override
    public CompletionStage<Reply> intercept(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        Held call = new Held(request, exchange, handler, new CompletableFuture<>(), clock.monotonicNanos());
        lastRequestNanos = call.sinceNanos;
        used = true;
        // No request overtakes a held one.
        if (route.kind() == MasterRouting.Kind.LOCAL && waiting.get() == 0) {
            serve(call);
        } else {
            hold(call);
        }
        return call.reply;
    }

    private void hold(Held call) {
        if (waiting.incrementAndGet() > MAX_HELD) {
            waiting.decrementAndGet();
            refuse(call, "too many requests wait for a master; send the request again");
            return;
        }
        thread.execute(() -> {
            if (held.isEmpty() && tryRelease(call)) {
                return;
            }
            held.add(call);
            scheduleCheck();
        });
    }

    private void release() {
        held.removeIf(this::tryRelease);
        scheduleCheck();
    }

    private void scheduleCheck() {
        if (!held.isEmpty() && !checkScheduled) {
            checkScheduled = true;
            thread.schedule(CHECK, () -> {
                checkScheduled = false;
                release();
            });
        }
    }

    private boolean tryRelease(Held call) {
        MasterRouting now = route;
        boolean oneHop = call.exchange.connection() instanceof RelayedConnection client && client.sameGroup();
        if (now.kind() == MasterRouting.Kind.LOCAL) {
            serve(call);
        } else if (now.kind() == MasterRouting.Kind.RELAY && oneHop) {
            call.reply.complete(Reply.failed(RelayRequest.NOT_MASTER, "this broker is not the master"));
        } else if (now.kind() == MasterRouting.Kind.RELAY) {
            relay(call, now.detail());
        } else if (now.kind() == MasterRouting.Kind.REFUSE || clock.monotonicNanos() - call.sinceNanos > HOLD_NANOS) {
            refuse(call, now.detail());
        } else {
            return false;
        }
        waiting.decrementAndGet();
        return true;
    }

    private void serve(Held call) {
        CompletionStage<Reply> result;
        try {
            result = call.handler.get();
        } catch (RuntimeException failure) {
            result = CompletableFuture.failedFuture(failure);
        }
        var unused = result.whenComplete((reply, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            boolean unavailable =
                    cause instanceof RequestFailed refusal && refusal.code() == ResponseCode.SERVICE_NOT_AVAILABLE;
            if (unavailable
                    && route.kind() != MasterRouting.Kind.LOCAL
                    && clock.monotonicNanos() - call.sinceNanos < HOLD_NANOS) {
                // The role changed while the request was being served.
                hold(call);
            } else if (failure != null) {
                call.reply.completeExceptionally(failure);
            } else {
                call.reply.complete(reply);
            }
        });
    }

    private void relay(Held call, String master) {
        relayed.increment();
        Connection client = call.exchange.connection();
        Command command = encoded(call);
        RelayRequest request =
                new RelayRequest(ownId.getAsLong(), client.peer(), List.copyOf(client.certificateNames()), command);
        Duration timeout = command.body().hasRemaining() ? SEND_TIMEOUT : POLL_TIMEOUT;
        var unused = peers.call(master, request, timeout).whenComplete((response, failure) -> {
            if (response == null) {
                refuse(call, "the master " + master + " did not respond; send the request again");
            } else if (response.code() == RelayRequest.NOT_MASTER) {
                retry(call);
            } else {
                call.reply.complete(new Reply(response.code(), response.remark(), response.ext(), response.body()));
            }
        });
    }

    /** A front end passes its requests decoded and unsigned, but the master checks them as it checks any. */
    private static Command encoded(Held call) {
        Command command = call.exchange.command();
        if (!(call.exchange.connection() instanceof VerifiedConnection client)) {
            return command;
        }
        ExtFields fields = command.ext().size() == 0 ? call.request.toExt() : command.ext();
        Credential signer = client.credential();
        return new Command(
                command.code(),
                command.language(),
                command.version(),
                0,
                command.flags(),
                null,
                signer == null ? fields : Signatures.signed(fields, command.body(), signer),
                command.body());
    }

    /** The replicas learn of a new master at slightly different times. */
    private void retry(Held call) {
        if (clock.monotonicNanos() - call.sinceNanos > HOLD_NANOS) {
            refuse(call, MasterRouting.HOLD.detail());
        } else {
            thread.schedule(RETRY, () -> hold(call));
        }
    }

    private static void refuse(Held call, String reason) {
        call.reply.completeExceptionally(new RequestFailed(ResponseCode.SERVICE_NOT_AVAILABLE, reason));
    }
}
