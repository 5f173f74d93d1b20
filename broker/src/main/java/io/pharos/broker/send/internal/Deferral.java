package io.pharos.broker.send.internal;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.message.Message;
import io.pharos.store.Appended;
import io.pharos.store.StoreRefused;
import java.util.concurrent.CompletableFuture;

/** Stores messages that consumers must not see yet. Its methods throw {@link RequestFailed} or {@link StoreRefused}. */
public interface Deferral {
    /** Stores a half message. The group is used if the message names none. */
    CompletableFuture<Appended> prepare(Message message, String producerGroup, boolean wait);

    /** The delivery time that a message requests; 0 if that is now. */
    long dueMillis(Message message);

    /** Stores a timed message. */
    CompletableFuture<Appended> schedule(Message message, long dueMillis, boolean wait);

    /** The handle that recalls a stored timed message. */
    String recallHandle(String topic, String uniqueKey, long dueMillis, Appended appended);
}
