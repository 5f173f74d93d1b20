package io.pharos.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.pharos.broker.frontend.call.CallBudget;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that a call has received or queued for sending, until it ends. A connection may hold no more than
 * remains for all others. Past that, a call that receives is refused, and a connection that does not read is closed.
 */
final class CallMemory extends ServerStreamTracer {
    static final Context.Key<CallMemory> KEY = Context.key("pharos.memory");

    private final CallBudget budget;
    private @Nullable PeerConnection connection;
    private volatile Consumer<Status> refuse = status -> {};
    private long held;
    private long wireBytes;
    private long plainBytes;
    private boolean ended;

    private CallMemory(CallBudget budget) {
        this.budget = budget;
    }

    /** Creates the tracer of each call. */
    static ServerStreamTracer.Factory within(CallBudget budget) {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallMemory(budget);
            }
        };
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    /** Starts counting; {@code refusal} ends the call. */
    void start(PeerConnection on, Consumer<Status> refusal) {
        synchronized (this) {
            connection = on;
        }
        refuse = refusal;
        received(CallBudget.BYTES_PER_CALL, CallBudget.BYTES_PER_CALL);
    }

    /** How many more bytes the connection should queue. This reaches zero well before the connection is closed. */
    synchronized long room() {
        return budget.room(connection == null ? 0 : connection.heldBytes().get());
    }

    @Override
    public void inboundWireSize(long bytes) {
        received(bytes, 0);
    }

    @Override
    public void inboundUncompressedSize(long bytes) {
        received(0, bytes);
    }

    /** A compressed request counts with the size that it has in memory. */
    private void received(long wire, long plain) {
        boolean fits;
        synchronized (this) {
            long before = Math.max(wireBytes, plainBytes);
            wireBytes += wire;
            plainBytes += plain;
            long added = Math.max(wireBytes, plainBytes) - before;
            fits = added == 0 || add(added);
        }
        if (!fits) {
            refuse.accept(Status.RESOURCE_EXHAUSTED.withDescription(
                    "the unfinished calls of this connection hold too much memory; use fewer at a time"));
        }
    }

    @Override
    public void outboundWireSize(long bytes) {
        PeerConnection exceeded;
        synchronized (this) {
            exceeded = add(bytes) ? null : connection;
        }
        if (exceeded != null) {
            exceeded.abort();
        }
    }

    /** A telemetry stream has nothing queued at present. The limit on sessions covers the stream itself. */
    synchronized void drained() {
        boolean unused = add(-held);
    }

    @Override
    public synchronized void streamClosed(Status status) {
        boolean unused = add(-held);
        ended = true;
    }

    private synchronized boolean add(long bytes) {
        if (ended || connection == null) {
            return true;
        }
        held += bytes;
        return budget.add(bytes, connection.heldBytes().addAndGet(bytes));
    }
}
