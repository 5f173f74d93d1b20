package io.pharos.grpc.internal;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.pharos.broker.memory.internal.MemoryPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that a call has received or queued for sending, until it ends. A connection may hold no more than
 * remains for all others. Past that, a call that receives is refused, and a connection that does not read is closed.
 */
final class CallMemory extends ServerStreamTracer {
    static final Context.Key<CallMemory> KEY = Context.key("pharos.memory");

    private static final int BYTES_PER_CALL = 4_096;

    /** Receives leave this part of the budget free, so that long polls never crowd out sends and acknowledgements. */
    private static final int PART_RESERVED_FOR_SHORT_CALLS = 8;

    private final Budget budget;
    private @Nullable PeerConnection connection;
    private volatile Consumer<Status> refuse = status -> {};
    private long held;
    private long wireBytes;
    private long plainBytes;
    private boolean ended;

    /** The limit for all calls. */
    static final class Budget extends ServerStreamTracer.Factory {
        private final long capacity;
        private final AtomicLong used = new AtomicLong();

        Budget(MemoryPool memory) {
            capacity = memory.capacityBytes();
            memory.countBy(used::get);
        }

        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new CallMemory(this);
        }
    }

    private CallMemory(Budget budget) {
        this.budget = budget;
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
        received(BYTES_PER_CALL, BYTES_PER_CALL);
    }

    /** How many more bytes the connection should queue. This reaches zero well before the connection is closed. */
    synchronized long room() {
        long own = connection == null ? 0 : connection.heldBytes().get();
        long free = budget.capacity - budget.used.get();
        return Math.min((free - 2 * own) / 2, free - budget.capacity / PART_RESERVED_FOR_SHORT_CALLS);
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
        return connection.heldBytes().addAndGet(bytes) <= budget.capacity - budget.used.addAndGet(bytes);
    }
}
