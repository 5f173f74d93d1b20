package io.pharos.broker.client.session;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.StateWriter;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import io.pharos.store.QueueName;
import io.pharos.store.StoreRefused;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The owners of queue locks in the commit log, for the next master. Renewals are not logged. Thread-safe. */
public final class LockOwners implements EncodedComponent, Interceptor {
    /** Real group names and client ids are far shorter. A lock with a longer one is not replicated. */
    private static final int MAX_NAME_LENGTH = 1_000;

    private static final int LOCKS_PER_RECORD = 64;

    private final StateWriter writer;
    private final Map<Lock, String> owners = new ConcurrentHashMap<>();

    // Guarded by this.
    private final Map<Lock, Optional<String>> unlogged = new HashMap<>();
    private CompletableFuture<?> lastRecord = CompletableFuture.completedFuture(null);

    /** A group's lock on a queue. */
    public record Lock(String group, QueueName queue) {}

    public LockOwners(StateWriter writer) {
        this.writer = writer;
    }

    /** The owners according to the log. */
    public Map<Lock, String> all() {
        return Map.copyOf(owners);
    }

    /** The broker is no longer the master. */
    public synchronized void discardUnlogged() {
        unlogged.clear();
    }

    /** Responds to a lock or unlock request once the next master would know of it. */
    @Override
    public CompletionStage<Reply> intercept(
            Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        return handler.get().thenCompose(reply -> flush().thenApply(logged -> reply));
    }

    /** Records a new owner, or with null a release, for the next {@link #flush}. */
    public synchronized void changed(Lock lock, @Nullable String clientId) {
        if (lock.group.length() > MAX_NAME_LENGTH) {
            return;
        }
        unlogged.put(lock, Optional.ofNullable(clientId).filter(id -> id.length() <= MAX_NAME_LENGTH));
    }

    /**
     * Appends the changes. Never fails, because consumers continue while the log refuses records; the next call tries
     * again.
     *
     * @return completes once the replicas have the changes, or have failed to confirm them
     */
    public synchronized CompletableFuture<?> flush() {
        try {
            while (!unlogged.isEmpty()) {
                List<Map.Entry<Lock, Optional<String>>> batch =
                        unlogged.entrySet().stream().limit(LOCKS_PER_RECORD).toList();
                lastRecord = writer.commit(this, encode(batch)).handle((stored, failure) -> true);
                batch.forEach(change -> unlogged.remove(change.getKey()));
            }
        } catch (StoreRefused refused) {
            // Bounds the backlog: a lock that was acquired and released meanwhile needs no record.
            unlogged.entrySet()
                    .removeIf(change ->
                            lastRecord.isDone() && change.getValue().isEmpty() && !owners.containsKey(change.getKey()));
        }
        return lastRecord;
    }

    private static byte[] encode(List<Map.Entry<Lock, Optional<String>>> changes) {
        Encoder out = new Encoder();
        for (Map.Entry<Lock, Optional<String>> change : changes) {
            Lock lock = change.getKey();
            out.utf(lock.group).utf(lock.queue.topic()).int32(lock.queue.queueId());
            out.bool(change.getValue().isPresent()).utf(change.getValue().orElse(""));
        }
        return out.toBytes();
    }

    private void applyAll(Decoder in) {
        while (in.hasMore()) {
            Lock lock = new Lock(in.utf(), new QueueName(in.utf(), in.int32()));
            boolean held = in.bool();
            String clientId = in.utf();
            owners.compute(lock, (same, previous) -> held ? clientId : null);
        }
    }

    @Override
    public String name() {
        return "locks";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends("Queue locks", "Consumers lock their queues again.");
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        applyAll(new Decoder(change));
    }

    @Override
    public SnapshotFormat format() {
        return SnapshotFormat.unversioned("queue locks");
    }

    @Override
    public void load(@Nullable Decoder in) {
        owners.clear();
        if (in != null) {
            applyAll(in);
        }
    }

    @Override
    public Snapshot snapshot() {
        List<Map.Entry<Lock, Optional<String>>> all = owners.entrySet().stream()
                .map(owner -> Map.entry(owner.getKey(), Optional.of(owner.getValue())))
                .toList();
        return () -> encode(all);
    }
}
