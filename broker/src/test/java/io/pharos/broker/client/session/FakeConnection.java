package io.pharos.broker.client.session;

import io.pharos.base.Clock;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A client connection without a socket. It records what is sent to it, and a test responds for it. */
public final class FakeConnection implements Connection {
    /** The calls and one-way requests sent to the client, in order. */
    final List<Request> received = new ArrayList<>();

    final List<CompletableFuture<Command>> calls = new ArrayList<>();
    private final long id;
    private final Clock clock;
    private volatile long heardNanos;
    private volatile boolean open = true;

    /** The timeout for detecting the loss of the connection; null if none was set. */
    volatile @Nullable Duration lossWithin;

    /** Creates a connection that was just opened. */
    public FakeConnection(long id, Clock clock) {
        this.id = id;
        this.clock = clock;
        markRead();
    }

    /** Records that bytes were received from the client. */
    public void markRead() {
        heardNanos = clock.monotonicNanos();
    }

    /** The last request of a type that was sent to the client. */
    public <Q extends Request> Q lastOf(Class<Q> kind) {
        return received.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .reduce((first, second) -> second)
                .orElseThrow(() -> new AssertionError("none among " + received));
    }

    /** All that was sent to the client, in order. */
    public List<Request> received() {
        return received;
    }

    /** Responds to the last call. */
    public void respond(Command response) {
        calls.get(calls.size() - 1).complete(response);
    }

    /** Fails the last call. */
    public void fail(Exception failure) {
        calls.get(calls.size() - 1).completeExceptionally(failure);
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public String peer() {
        return "10.0.0.9:" + (10_000 + id % 50_000);
    }

    @Override
    public long heardNanos() {
        return heardNanos;
    }

    @Override
    public void noticeLossWithin(Duration within) {
        lossWithin = within;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public CompletableFuture<Command> call(Request request, Duration timeout) {
        received.add(request);
        CompletableFuture<Command> response = new CompletableFuture<>();
        calls.add(response);
        return response;
    }

    @Override
    public CompletableFuture<Void> notify(Request request) {
        received.add(request);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
        open = false;
    }
}
