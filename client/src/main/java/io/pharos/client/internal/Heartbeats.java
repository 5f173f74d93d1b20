package io.pharos.client.internal;

import io.pharos.client.error.PharosException;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.options.Conflict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a producer or consumer registered at a changing set of brokers. Call it under its {@link Guard}. */
public final class Heartbeats {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);
    private static final long PERIOD_NANOS = Duration.ofSeconds(20).toNanos();

    private final Map<String, Peer> peers = new HashMap<>();
    private final ClientContext context;
    private final Guard guard;
    private final Rpc rpc;
    private final HeartBeat heartbeat;
    private final UnregisterClient unregister;
    private final Runnable onRegistered;
    private final Consumer<PharosException> onFailure;
    private boolean stopped;
    private @Nullable String lastConflict;

    private static final class Peer {
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        boolean registered;

        /** Why its last heartbeat failed; null if it succeeded. */
        @Nullable
        PharosException failure;

        long sentNanos;
    }

    /** The body names one group, of producers or of consumers. */
    public Heartbeats(
            ClientContext context,
            Guard guard,
            Rpc rpc,
            HeartBeatBody body,
            Runnable onRegistered,
            Consumer<PharosException> onFailure) {
        this.context = context;
        this.guard = guard;
        this.rpc = rpc;
        this.onRegistered = onRegistered;
        this.onFailure = onFailure;
        heartbeat = HeartBeat.of(body);
        unregister = body.consumerGroups().isEmpty()
                ? new UnregisterClient(body.clientId(), body.producerGroups().first(), null)
                : new UnregisterClient(
                        body.clientId(), null, body.consumerGroups().firstKey());
    }

    /** Sets the brokers, and sends the heartbeats that are due. Call it periodically. */
    public void update(Set<String> addresses) {
        if (stopped) {
            return;
        }
        peers.keySet().retainAll(addresses);
        long now = context.clock().monotonicNanos();
        for (String address : addresses) {
            Peer peer = peers.computeIfAbsent(address, _ -> new Peer());
            if (peer.last.isDone() && (!peer.registered || now - peer.sentNanos >= PERIOD_NANOS)) {
                peer.sentNanos = now;
                send(address, peer);
            }
        }
    }

    private void send(String address, Peer peer) {
        CompletableFuture<Command> call = rpc.callChecked(address, heartbeat, context.requestTimeout());
        peer.last = call;
        guard.when(
                call,
                response -> {
                    warnOnce(response.ext().get(Conflict.HEARTBEAT_FIELD));
                    peer.failure = null;
                    if (!peer.registered && !stopped) {
                        peer.registered = true;
                        onRegistered.run();
                    }
                },
                failure -> {
                    peer.registered = false;
                    peer.failure = failure;
                    onFailure.accept(failure);
                });
    }

    private void warnOnce(@Nullable String conflict) {
        if (conflict != null && !conflict.equals(lastConflict)) {
            lastConflict = conflict;
            LOG.warn(
                    "consumer cannot keep its group's promise group=[{}] reason=[{}]",
                    unregister.consumerGroup(),
                    Quoted.bounded(conflict));
        }
    }

    /** Completes once the first heartbeats to some brokers have ended, however they end. */
    public CompletableFuture<?> firstSent(Set<String> addresses) {
        return Futures.all(addresses.stream()
                        .map(peers::get)
                        .filter(peer -> peer != null && !peer.registered && peer.failure == null)
                        .map(peer -> peer.last)
                        .toList())
                .exceptionally(failure -> null);
    }

    /** The failures of the last heartbeat to each broker. */
    public List<PharosException> failures() {
        return peers.values().stream()
                .map(peer -> peer.failure)
                .filter(Objects::nonNull)
                .toList();
    }

    public boolean isRegistered(String address) {
        Peer peer = peers.get(address);
        return peer != null && peer.registered;
    }

    /** The broker no longer knows this client; the next update registers again. */
    public void invalidate(String address) {
        Peer peer = peers.get(address);
        if (peer != null) {
            peer.registered = false;
        }
    }

    /** Unregisters at every broker. Never fails: a broker also notices the closed connection. */
    public CompletableFuture<Void> stop() {
        stopped = true;
        List<CompletableFuture<?>> requests = new ArrayList<>();
        // A heartbeat in flight could overtake the request in the broker's thread pools.
        peers.forEach((address, peer) -> requests.add(
                peer.last.thenCompose(done -> rpc.callChecked(address, unregister, context.requestTimeout()))));
        return Futures.all(requests).exceptionally(failure -> {
            LOG.debug("unregister failed clientId=[{}]", unregister.clientId(), failure);
            return null;
        });
    }
}
