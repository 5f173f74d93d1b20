package io.pharos.broker.replication.stream;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.replication.ReplicaProof;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.RequestTable;
import io.pharos.server.peer.Peers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Both sides of {@link ReplicaProof}. A proof counts for one connection and not for its host, because everyone behind a
 * NAT gateway has the same source address. Thread-safe.
 */
public final class SlaveProofs {
    private static final Duration TIMEOUT = Duration.ofMillis(800);

    /** Unknown callers cause at most one challenge per member in this time. */
    private static final long PERIOD_NANOS = Duration.ofMillis(250).toNanos();

    private static final int MAX_CONNECTIONS = 8;

    private final ReplicaContext context;
    private final Clock clock;
    private final Supplier<@Nullable String> master;

    /** The last challenge of each registered address. Guarded by {@code this}, like their connections. */
    private final Map<String, Challenge> challenges = new HashMap<>();

    private record Challenge(long nonce, long sentNanos, Set<Long> connections, CompletableFuture<?> ended) {}

    /**
     * Creates the proofs.
     *
     * @param master gives the address at which this broker follows its master, or null
     */
    public SlaveProofs(ReplicaContext context, Supplier<@Nullable String> master) {
        this.context = context;
        this.master = master;
        clock = context.clock();
    }

    public void enter(RequestTable.Builder table) {
        table.onEventLoop(ReplicaProof.SPEC, this::received);
    }

    private CompletionStage<Reply> received(ReplicaProof request, Exchange exchange) {
        if (request.challenge()) {
            return respond(request, context.peers(), master.get());
        }
        synchronized (this) {
            challenges.values().stream()
                    .filter(sent -> sent.nonce == request.nonce() && sent.connections.size() < MAX_CONNECTIONS)
                    .forEach(sent -> sent.connections.add(exchange.connection().id()));
        }
        return CompletableFuture.completedFuture(Reply.OK);
    }

    /** Returns a challenge to the master over the connection of {@code peers}, and to nobody else. */
    public static CompletionStage<Reply> respond(ReplicaProof challenge, Peers peers, @Nullable String master) {
        return master == null
                ? CompletableFuture.completedFuture(Reply.OK)
                : peers.call(master, new ReplicaProof(false, challenge.nonce()), TIMEOUT)
                        .handle((response, failure) -> Reply.OK);
    }

    /** Whether a connection belongs to the broker at one of these addresses. Blocks. */
    boolean verify(Connection connection, List<String> members) {
        return isProven(connection, members)
                || members.stream().map(this::challenge).toList().stream().anyMatch(sent -> {
                    var unused = sent.ended.join();
                    return isProven(connection, members);
                });
    }

    private synchronized boolean isProven(Connection connection, List<String> members) {
        return members.stream()
                .map(challenges::get)
                .anyMatch(sent -> sent != null && sent.connections.contains(connection.id()));
    }

    private synchronized Challenge challenge(String address) {
        long now = clock.monotonicNanos();
        Challenge last = challenges.get(address);
        if (last != null && (!last.ended.isDone() || now - last.sentNanos < PERIOD_NANOS)) {
            return last;
        }
        challenges
                .values()
                .removeIf(old -> now - old.sentNanos > Duration.ofMinutes(1).toNanos());
        long nonce = context.random().nextLong();
        Challenge next = new Challenge(
                nonce,
                now,
                new HashSet<>(),
                context.peers()
                        .call(address, new ReplicaProof(true, nonce), TIMEOUT)
                        .handle((response, failure) -> true));
        challenges.put(address, next);
        return next;
    }
}
