package io.pharos.broker.replication.stream;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.replication.OpenReplication;
import io.pharos.server.peer.BuildCheck;
import io.pharos.server.peer.Peers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a replica from joining a controller or a master of a Pharos release before 1.5. Such a call fails with {@link
 * BuildCheck.TooOld}, and is not sent. A server that has passed the check is not queried again. Thread-safe.
 */
public final class CheckedPeers implements Peers {
    private final Peers peers;
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();

    public CheckedPeers(Peers peers) {
        this.peers = peers;
    }

    @Override
    public CompletableFuture<Command> call(String address, Request request, Duration timeout) {
        BuildCheck check = switch (request) {
            case ReplicaHeartbeat _ -> BuildCheck.CONTROLLER;
            // A controller reports the level of the master that it has elected, so a failover needs no query.
            case OpenReplication open when open.epoch() == 0 || open.isStandby() -> BuildCheck.BROKER;
            default -> null;
        };
        if (check == null || accepted.contains(address)) {
            return peers.call(address, request, timeout);
        }
        return check.refusalOf(peers, address, timeout).thenCompose(refusal -> {
            if (refusal.isPresent()) {
                return CompletableFuture.failedFuture(new BuildCheck.TooOld(refusal.get()));
            }
            accepted.add(address);
            return peers.call(address, request, timeout);
        });
    }
}
