package io.pharos.broker.frontend.call;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.access.AddressList;
import io.pharos.remoting.frontend.internal.VerifiedConnection;
import io.pharos.remoting.internal.PortGuard;
import io.pharos.remoting.internal.ProxyAware;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The client of one call of a front end, as the broker sees it. It is open until the call ends. Thread-safe. */
public abstract class FrontEndCaller implements VerifiedConnection, ProxyAware {
    private final PortGuard.Peer peer;
    private final CompletableFuture<Void> aborted = new CompletableFuture<>();
    private volatile boolean closed;

    protected FrontEndCaller(PortGuard.Peer peer) {
        this.peer = peer;
    }

    /** Tells the client from the other consumers of its group. */
    public abstract String clientId();

    /** The thread of its connection. */
    public abstract Executor eventLoop();

    @Override
    public abstract boolean isStateless();

    @Override
    public abstract FrontEndCaller detached();

    /** The call was cancelled or its connection has closed, before the whole response was written. */
    public final void abort() {
        close();
        aborted.complete(null);
    }

    /** Runs an action after {@link #abort}. */
    public final void whenAborted(Runnable action) {
        CompletableFuture<Void> unused = aborted.thenRun(action);
    }

    @Override
    public final void afterPendingRequests(Runnable task) {
        try {
            eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            task.run();
        }
    }

    @Override
    public final long id() {
        return peer.id();
    }

    @Override
    public final String peer() {
        return peer.address();
    }

    @Override
    public final @Nullable String proxyHost() {
        return peer.proxyHost();
    }

    @Override
    public final boolean comesFrom(AddressList allowed) {
        return peer.comesFrom(allowed);
    }

    @Override
    public final Set<String> certificateNames() {
        return peer.certificateNames();
    }

    @Override
    public final long heardNanos() {
        return 0;
    }

    @Override
    public final void noticeLossWithin(Duration within) {
        // The front end detects a lost peer.
    }

    @Override
    public final boolean isOpen() {
        return !closed;
    }

    @Override
    public final CompletableFuture<Command> call(Request request, Duration timeout) {
        return CompletableFuture.failedFuture(new IOException("the call of a front end accepts no requests"));
    }

    @Override
    public final CompletableFuture<Void> notify(Request request) {
        return call(request, Duration.ZERO).thenAccept(never -> {});
    }

    @Override
    public final void close() {
        closed = true;
    }
}
