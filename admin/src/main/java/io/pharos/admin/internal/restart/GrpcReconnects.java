package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Waits until gRPC clients have reconnected to a restarted broker. A channel fails its calls while it waits to reconnect, and each
 * pause is 1.6 times the last, with a jitter of a fifth. So the next attempt comes within the time for which the broker was down.
 * Source: gRPC's {@code connection-backoff.md}.
 *
 * @param stoppedNanos a monotonic time shortly before the broker's stop
 */
record GrpcReconnects(Clock clock, long stoppedNanos) {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(1_200);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(144);

    /** Empty if the cluster has no gRPC client. */
    static Optional<GrpcReconnects> beforeStop(AdminClient client) {
        return hasClients(client)
                ? Optional.of(new GrpcReconnects(client.clock(), client.clock().monotonicNanos()))
                : Optional.empty();
    }

    /** Call it once the broker is back. */
    void await(Waiter waiter) throws InterruptedException {
        long now = clock.monotonicNanos();
        long pause = Math.min(MAX_PAUSE.toNanos(), now - stoppedNanos + FIRST_PAUSE.toNanos());
        waiter.pauseUntil(now + pause, "gRPC clients are reconnecting");
    }

    /** The SDKs query their routes at one broker, and call all. */
    private static boolean hasClients(AdminClient client) {
        return client
                .gather(
                        ClusterView.read(client).servers().stream()
                                .filter(server -> server.role() != Server.Role.NAMESERVER)
                                .map(Server::address)
                                .toList(),
                        address -> client.read(address, new ListGrpcClients(), ListGrpcClients.Answer::decode))
                .value()
                .values()
                .stream()
                .flatMap(answer -> Stream.concat(answer.clients().stream(), answer.pinned().stream()))
                .anyMatch(found -> !found.endpoint().contains("://"));
    }
}
