package io.pharos.broker.frontend;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.core.request.RelayedConnection;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.CallFailures;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.ForwardBatch;
import io.pharos.protocol.internal.access.ForwardRequest;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestDispatcher;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Passes the requests of gRPC and HTTP clients between broker groups. Rights can depend on a client's address, so with access control
 * a request travels in an envelope that the server signs. Thread-safe.
 */
final class Forwarding {
    private static final long RECHECK_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_BROKERS = 1_000;

    /** What an entry of a batch takes besides its texts and its body. */
    private static final int ENTRY_BYTES = 512;

    private static final int MAX_ENTRIES_WITHOUT_TURN = 100;

    /**
     * By address, the end of the last large batch. These take turns, because all clients share one connection to a broker, where
     * a request would otherwise time out behind many of them.
     */
    private final Map<String, CompletableFuture<Void>> lastLargeBatches = new ConcurrentHashMap<>();

    private final ClusterClient cluster;
    private final boolean controlled;
    private final boolean signs;
    private final Clock clock;

    /** When brokers last responded that they accept no envelope, as those of Apache RocketMQ do. */
    private final Cache<String, Long> plain = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumSize(MAX_BROKERS)
            .build();

    Forwarding(ClusterClient cluster, boolean controlled, boolean signs, Clock clock) {
        this.cluster = cluster;
        this.controlled = controlled;
        this.signs = signs;
        this.clock = clock;
    }

    CompletableFuture<Command> call(VerifiedConnection client, String address, Request request, Duration timeout) {
        Request signed = client.sign(request);
        Long refused = controlled && signs ? plain.getIfPresent(address) : null;
        if (!controlled || !signs || (refused != null && clock.monotonicNanos() - refused < RECHECK_NANOS)) {
            return cluster.call(address, signed, timeout);
        }
        Request envelope = new ForwardRequest(envelopeOf(client, signed));
        return cluster.callAsBroker(address, envelope, timeout).thenCompose(response -> {
            if (response.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                return CompletableFuture.completedFuture(response);
            }
            plain.put(address, clock.monotonicNanos());
            return cluster.call(address, signed, timeout);
        });
    }

    private static RelayRequest envelopeOf(VerifiedConnection client, Request signed) {
        Command inner = Command.request(signed.spec().code(), 0, signed.toExt(), signed.body());
        return new RelayRequest(0, client.peer(), List.copyOf(client.certificateNames()), inner);
    }

    /** Sends as many of the calls as fit into {@code maxBytes}. */
    CompletableFuture<List<Optional<Reply>>> call(
            VerifiedConnection client, String address, List<BrokerCore.Call> calls, long maxBytes, Duration timeout) {
        if (controlled && !signs) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (calls.size() <= MAX_ENTRIES_WITHOUT_TURN) {
            return send(client, address, calls, maxBytes, timeout);
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> previous = lastLargeBatches.put(address, ended);
        return (previous == null ? CompletableFuture.<Void>completedFuture(null) : previous)
                .thenCompose(turn -> send(client, address, calls, maxBytes, timeout))
                .whenComplete((results, failure) -> {
                    lastLargeBatches.remove(address, ended);
                    if (failure != null && CallFailures.isOutage(failure)) {
                        // Those that wait would otherwise each wait for their own timeout.
                        ended.completeExceptionally(failure);
                    } else {
                        ended.complete(null);
                    }
                });
    }

    private CompletableFuture<List<Optional<Reply>>> send(
            VerifiedConnection client, String address, List<BrokerCore.Call> calls, long maxBytes, Duration timeout) {
        List<ForwardBatch.Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (BrokerCore.Call call : calls) {
            RelayRequest envelope = envelopeOf(client, client.sign(call.request()));
            bytes += sizeOf(envelope);
            if (bytes > maxBytes || entries.size() == ForwardBatch.MAX_ENTRIES) {
                break;
            }
            entries.add(new ForwardBatch.Entry(call.after(), envelope));
        }
        return cluster.callAsBroker(address, new ForwardBatch(entries), timeout.plus(ForwardBatch.TIME_LIMIT))
                .thenApply(response -> switch (response.code()) {
                    case ResponseCode.SUCCESS -> ForwardBatch.decodeResults(response.body());
                    // A broker that does not know the request, or does not take this one for a broker, serves its
                    // clients.
                    case ResponseCode.REQUEST_CODE_NOT_SUPPORTED, ResponseCode.NO_PERMISSION -> List.of();
                    default -> throw new RequestFailed(response.code(), String.valueOf(response.remark()));
                });
    }

    /** An upper bound. */
    private static long sizeOf(RelayRequest envelope) {
        LongAdder chars = new LongAdder();
        envelope.command().ext().forEach((name, value) -> chars.add((long) name.length() + value.length()));
        envelope.certificateNames().forEach(name -> chars.add(name.length()));
        return ENTRY_BYTES + 3 * chars.sum() + envelope.command().body().remaining();
    }

    CompletionStage<Reply> serve(ForwardRequest request, Exchange exchange, RequestDispatcher dispatcher) {
        requireServer(exchange);
        RelayRequest envelope = request.envelope();
        int code = envelope.command().code();
        if (code == ForwardRequest.SPEC.code() || code == ForwardBatch.SPEC.code()) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, "this request cannot be forwarded");
        }
        return dispatch(envelope, exchange, dispatcher);
    }

    /** Without access control, the entries count as requests of the broker that has sent them, as single ones do. */
    CompletionStage<Reply> serve(ForwardBatch batch, Exchange exchange, RequestDispatcher dispatcher) {
        if (!controlled) {
            return BatchServing.serve(
                    batch, entry -> dispatcher.dispatch(exchange.connection(), entry.command()), clock);
        }
        requireServer(exchange);
        return BatchServing.serve(batch, entry -> dispatch(entry, exchange, dispatcher), clock);
    }

    /** Only a verified server is believed about a client's address. */
    private void requireServer(Exchange exchange) {
        if (!controlled || exchange.credential() == null) {
            throw new RequestFailed(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "send the client's request without an envelope");
        }
    }

    private static CompletionStage<Reply> dispatch(
            RelayRequest envelope, Exchange exchange, RequestDispatcher dispatcher) {
        if (!AddressList.isPeer(envelope.peer())) {
            return CompletableFuture.completedFuture(
                    Reply.failed(ResponseCode.NO_PERMISSION, "this request cannot be forwarded"));
        }
        return dispatcher.dispatch(
                new RelayedConnection(
                        exchange.connection(), envelope.peer(), Set.copyOf(envelope.certificateNames()), false),
                envelope.command());
    }
}
