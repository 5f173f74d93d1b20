package io.pharos.broker.frontend.internal.feature;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.broker.cluster.internal.ClusterClient;
import io.pharos.broker.request.internal.RelayedConnection;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.ForwardRequest;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.remoting.Dispatcher;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Passes the requests of gRPC clients between broker groups. Rights can depend on a client's address, so with access control
 * a request travels in an envelope that the server signs. Thread-safe.
 */
final class Forwarding {
    private static final long RECHECK_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_BROKERS = 1_000;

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
        Command inner = Command.request(request.spec().code(), 0, signed.toExt(), signed.body());
        Request envelope =
                new ForwardRequest(new RelayRequest(0, client.peer(), List.copyOf(client.certificateNames()), inner));
        return cluster.callAsBroker(address, envelope, timeout).thenCompose(response -> {
            if (response.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                return CompletableFuture.completedFuture(response);
            }
            plain.put(address, clock.monotonicNanos());
            return cluster.call(address, signed, timeout);
        });
    }

    /** Only a verified server is believed about a client's address. */
    CompletionStage<Reply> serve(ForwardRequest request, Exchange exchange, Dispatcher dispatcher) {
        RelayRequest envelope = request.envelope();
        if (!controlled || exchange.credential() == null) {
            throw new RequestFailed(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "send the client's request without an envelope");
        }
        if (envelope.command().code() == ForwardRequest.SPEC.code() || !AddressList.isPeer(envelope.peer())) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, "this request cannot be forwarded");
        }
        return dispatcher.dispatch(
                new RelayedConnection(
                        exchange.connection(), envelope.peer(), Set.copyOf(envelope.certificateNames()), false),
                envelope.command());
    }
}
