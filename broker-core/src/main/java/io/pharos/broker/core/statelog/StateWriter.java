package io.pharos.broker.core.statelog;

import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Appends records that {@link StateComponent}s must see on the master too. Thread-safe. Calls do not wait for the disk,
 * and throw {@link io.pharos.store.StoreRefused} if nothing was appended. A future completes, usually on the state
 * thread, once its record is confirmed and applied. If it fails, the record may still be applied later.
 */
public interface StateWriter {
    /**
     * Appends a state record for {@link StateComponent#apply}, after {@link #requireLevel}. Accepted on a full disk too.
     */
    CompletableFuture<Appended> commit(StateComponent component, byte[] change);

    /**
     * As {@link #commit}, for a component that applies a record in microseconds and without the disk. If no other record
     * waits, the thread that confirms this one applies it, which saves two thread switches. That may be the caller's.
     */
    default CompletableFuture<Appended> commitDirectly(StateComponent component, byte[] change) {
        return commit(component, change);
    }

    /**
     * Raises the group to a component's feature level, or throws if a replica is too old. Call it before you append an
     * ordinary message that only this component makes sense of.
     */
    default void requireLevel(StateComponent component) {}

    /**
     * Appends a message for {@link StateComponent#observe}.
     *
     * @param wait whether to wait for a synchronous flush and for synchronous slaves
     */
    CompletableFuture<Appended> append(Message message, boolean wait);

    /** As {@link #append} without waiting, for a copy that consumers need; see {@link io.pharos.store.MessageStore#appendCopy}. */
    default CompletableFuture<Appended> appendCopy(Message message) {
        return append(message, false);
    }

    /**
     * As {@link #append}, but completes like a plain send, a few milliseconds before the record is applied. Such records
     * are applied in batches, which saves two thread switches for each.
     */
    default CompletableFuture<Appended> appendUnapplied(Message message, boolean wait) {
        return append(message, wait);
    }

    /** As {@link #appendUnapplied} without waiting, for messages of one queue. Stores them with one write. */
    default void appendAllUnapplied(List<Message> messages) {
        for (Message message : messages) {
            CompletableFuture<Appended> unused = appendUnapplied(message, false);
        }
    }

    /** Completes once all records that are in the log now have been applied. */
    CompletableFuture<Void> applied();
}
