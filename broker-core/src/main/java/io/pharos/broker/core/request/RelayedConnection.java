package io.pharos.broker.core.request;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A client of another broker, as the master's handlers and gates see it. Nothing can be sent to it.
 *
 * @param sameGroup whether that broker is a replica of this group, whose requests are not relayed again
 */
public record RelayedConnection(Connection replica, String peer, Set<String> certificateNames, boolean sameGroup)
        implements Connection {
    @Override
    public long id() {
        return replica.id();
    }

    @Override
    public long heardNanos() {
        return replica.heardNanos();
    }

    @Override
    public void noticeLossWithin(Duration within) {}

    @Override
    public boolean isOpen() {
        return replica.isOpen();
    }

    @Override
    public CompletableFuture<Command> call(Request request, Duration timeout) {
        return CompletableFuture.failedFuture(unreachable());
    }

    @Override
    public CompletableFuture<Void> notify(Request request) {
        return CompletableFuture.failedFuture(unreachable());
    }

    private IOException unreachable() {
        return new IOException("the client " + Quoted.bounded(peer) + " is connected to another replica");
    }

    @Override
    public void close() {}
}
